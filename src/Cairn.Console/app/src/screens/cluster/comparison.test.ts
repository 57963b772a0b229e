import { expect, it } from 'vitest';
import { compare } from './comparison';

it('a comparison lists the margins and every zone', () => {
  const none = { drives: 0, nodes: 0, zones: 0 };
  const before = { code: '1+0', reducedCode: '1+0', isCodeFixed: false, reads: none, writes: none };
  const after = {
    ...before,
    code: '2+2',
    isCodeFixed: true,
    reads: { drives: 2, nodes: 2, zones: 1 },
    writes: { drives: 1, nodes: 1, zones: 0 },
    zones: [
      { name: 'a', readsSurvive: true, writesSurvive: false, limitsCapacity: false },
      { name: 'b', readsSurvive: true, writesSurvive: true, limitsCapacity: true },
    ],
  };
  expect(compare(before, after).map(Object.values)).toEqual([
    ['Erasure code', '1+0, automatic', '2+2, fixed'],
    ['Usable capacity', 'unknown', 'unknown'],
    ['Reads survive the loss of', 'nothing', '2 drives, or 2 nodes, or 1 zone'],
    ['Writes survive the loss of', 'nothing', '1 drive, or 1 node'],
    ['If zone a fails', 'not in use', 'only reads continue'],
    ['If zone b fails', 'not in use', 'reads and writes continue; this zone limits the capacity'],
  ]);
});
