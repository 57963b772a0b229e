import { expect, it } from 'vitest';
import type { MetricHistory } from '../../api/types';
import { beginWithFirstValue } from './recorded';

/** Twenty intervals, in which each series has a value only at the given ones. */
function create(recorded: Record<string, number[]>): MetricHistory {
  const times = Array.from({ length: 20 }, (_, i) => i);
  const series = Object.entries(recorded).map(([name, known]) => [name, times.map(t => (known.includes(t) ? 0 : null))] as const);
  return { asOf: '', missing: [], marks: [], stepSeconds: 1, times, series: Object.fromEntries(series) };
}

it('begins with the first value of any series, and keeps later gaps', () => {
  const { times, series } = beginWithFirstValue(create({ a: [15], b: [12, 19] }));
  expect(times).toEqual([12, 13, 14, 15, 16, 17, 18, 19]);
  expect(series).toEqual({ a: [null, null, null, 0, null, null, null, null], b: [0, null, null, null, null, null, null, 0] });
});

it.each([[[19], 14], [[], 14], [[0, 19], 0]])('begins the values at %j with interval %i', (known, start) => {
  expect(beginWithFirstValue(create({ a: known })).times[0]).toBe(start);
});
