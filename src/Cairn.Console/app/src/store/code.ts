import type { Cluster, CodeChange } from '../api/types';

const nameOf = (width: number, parity: number) => `${width - parity}+${parity}`;

export const codeOf = (layout: Cluster['layout']): string => nameOf(layout.width, layout.standardParity);

export const oldCodeOf = (change: CodeChange): string => nameOf(change.oldWidth, change.oldStandardParity);

/** Says how objects are stored. During a change, it names the weaker of the two codes. */
export function describeCode(layout: Cluster['layout']): string {
  const { width, standardParity: parity, codeChange: change } = layout;
  if (change === undefined) {
    const drives = width === 1 ? 'one drive' : `${width} drives`;
    return `Each object has ${width - parity} data + ${parity} parity shards on ${drives}`;
  }

  const weakest = change.weakestStandardParity === change.oldStandardParity ? oldCodeOf(change) : codeOf(layout);
  const course = `from ${oldCodeOf(change)} to ${codeOf(layout)}`;
  return `The erasure code is changing ${course}. The weakest code in use is ${weakest}.`;
}

const Stages = [
  ['announced', 'preparing the drives'],
  ['encoding', 're-encoding the objects'],
  ['joint', 'copying the metadata'],
] as const;

/** Names the stage of a change, and its place among the stages. */
export function describeStage(change: CodeChange): string {
  const index = Stages.findIndex(([stage]) => stage === change.stage);
  const stage = index < 0 ? change.stage : `Step ${index + 1} of ${Stages.length}: ${Stages[index]![1]}`;
  return change.waitsFor === undefined ? stage : `${stage}. ${change.waitsFor}`;
}
