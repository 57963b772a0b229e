import { expect, it } from 'vitest';
import type { LayoutPlan } from '../../api/types';
import { asCommand, flowsOf, isEmpty, readChange, sharesOf, writeChange } from './change';

const change = { add: ['node7:9000'], drain: ['node2:9000', 'd1'], keep: [], zones: { 'node7:9000': 'rack A=1' } };

it('a change survives its address', () => {
  expect(readChange(new URLSearchParams(writeChange(change)))).toEqual(change);
  expect(isEmpty(readChange(new URLSearchParams('')))).toBe(true);
  expect(isEmpty(change)).toBe(false);
});

it.each([
  ['4%2B4', { code: '4+4' }, '--code'],
  ['keep', { keepCode: true }, '--keep-code'],
])('the code %s survives its address, and shows that it also adds what is waiting', (code, fields, flag) => {
  const read = readChange(new URLSearchParams(`code=${code}`), ['a', 'b']);
  expect(read).toEqual({ add: ['a', 'b'], drain: [], keep: [], zones: {}, ...fields });
  expect(readChange(new URLSearchParams(writeChange(read)))).toEqual(read);
  expect(asCommand(read, 1)).toContain(flag);
  expect(readChange(new URLSearchParams(`code=${code}&add=a`), ['a', 'b']).add).toEqual(['a']);
  expect(isEmpty(readChange(new URLSearchParams(`code=${code}`)))).toBe(false);
});

it('a change is a command that a shell takes', () => {
  expect(asCommand(change, 41)).toBe(
    "cairn admin layout apply --add node7:9000 --drain node2:9000 --drain d1 --zone 'node7:9000=rack A=1' --epoch 41",
  );
  expect(asCommand({ drain: ["it's"] }, 1)).toContain("--drain 'it'\\''s'");
});

it('a plan is summed by node', () => {
  const drive = (id: string, node: string, holds: number, willHold: number) => ({
    id,
    node,
    weight: 1,
    duty: 'active' as const,
    holds,
    willHold,
  });
  const plan: LayoutPlan = {
    epoch: 1,
    moves: 6,
    changesCode: false,
    drives: [drive('a1', 'a', 10, 7), drive('a2', 'a', 10, 7), drive('b1', 'b', 0, 6)],
    transfers: [
      { from: 'a1', to: 'b1', shards: 3 },
      { from: 'a2', to: 'b1', shards: 3 },
    ],
  };
  expect(sharesOf(plan)).toEqual([
    { node: 'a', zone: '', before: 20, after: 14 },
    { node: 'b', zone: '', before: 0, after: 6 },
  ]);
  expect(flowsOf(plan)).toEqual([{ from: 'a', to: 'b', shards: 6 }]);
});
