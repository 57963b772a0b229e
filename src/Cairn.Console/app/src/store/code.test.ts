import { expect, it } from 'vitest';
import { describeCode, describeStage } from './code';

const layout = { epoch: 1, width: 8, standardParity: 2, reducedParity: 1 };
const change = {
  oldWidth: 4,
  oldStandardParity: 1,
  oldReducedParity: 1,
  weakestStandardParity: 1,
  weakestReducedParity: 1,
  stage: 'encoding',
  partitionsDone: 1,
  partitions: 4,
  isPaused: false,
};

it('the weakest code in use is the one with less parity, whether it is old or new', () => {
  expect(describeCode(layout)).toBe('Each object has 6 data + 2 parity shards on 8 drives');
  expect(describeCode({ ...layout, codeChange: change })).toContain('from 3+1 to 6+2. The weakest code in use is 3+1.');
  const weaker = { ...change, oldWidth: 8, oldStandardParity: 4, weakestStandardParity: 2 };
  expect(describeCode({ ...layout, codeChange: weaker })).toContain('in use is 6+2.');
});

it('a stage says what it waits for', () => {
  expect(describeStage(change)).toBe('Step 2 of 3: re-encoding the objects');
  expect(describeStage({ ...change, stage: 'later', waitsFor: 'It waits.' })).toBe('later. It waits.');
});
