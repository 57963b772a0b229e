import { expect, it } from 'vitest';
import type { Other, Sites } from '../../api/sites';
import { verdict } from './verdict';

const marble = { node_id: 'marble', state: 'active', pending: 0, behind_ms: 0, compared_so_far: null, last_seen: null } as Other;
const of = (other: Partial<Other>, hasQuorum = true) =>
  verdict({
    federation: { state: 'active', has_quorum: hasQuorum, write_quorum: 2 },
    own: { node_id: 'granite' },
    others: [{ ...marble, ...other }],
  } as Sites);

it('says what would be lost with this site', () => {
  expect(of({})[0]).toBe('2 sites, all up to date');
  expect(of({ pending: 31, behind_ms: 70_000 })).toEqual([
    '2 sites, 1 behind',
    'If granite were lost now, marble would miss 31 changes.',
  ]);
});

it('does not call a site up to date that is silent or still joining', () => {
  expect(of({ state: 'failed' })[0]).toBe('2 sites, 1 offline');
  expect(of({ state: 'joining', pending: null })[0]).toBe('2 sites, not all ready');
  expect(of({ state: 'failed' }, false)[0]).toBe('2 sites, no write quorum');
});
