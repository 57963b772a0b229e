import { expect, it } from 'vitest';
import { interval, summary } from './summary';

it('gives the age of the latest success, also while the backup fails', () => {
  expect(summary({ state: 'failing', isOverdue: false, ageSeconds: 7200, tasks: [] })).toEqual([
    'The backup is failing',
    'The latest successful run began about 2 hours ago.',
  ]);
  expect(summary({ state: 'ok', isOverdue: false, ageSeconds: 0, tasks: [] })[1]).toContain('1 second ago');
});

it('does not round intervals', () => {
  expect([90, 3600, 5400, 604_800].map(interval)).toEqual(['90 seconds', '1 hour', '90 minutes', '7 days']);
});
