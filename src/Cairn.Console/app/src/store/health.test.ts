import { describe, expect, it } from 'vitest';
import type { Cluster, Drive, Node, Verdict } from '../api/types';
import { driveStanding, nodeStanding, shareInWords, verdictSentence } from './health';
import { goingOn } from './work';

const drive = (more: Partial<Drive> = {}): Drive => ({
  id: 'd',
  state: 'online',
  healing: 'idle',
  healProgress: 1,
  healFailures: 0,
  errors: 0,
  isFull: false,
  ...more,
});
const node = (drives: Drive[], more: Partial<Node> = {}): Node => ({
  name: 'node1',
  state: 'active',
  isSuspect: false,
  isUnreachable: false,
  drives,
  ...more,
});
const cluster = (nodes: Node[]): Cluster => ({
  deployment: '',
  answeredBy: 'node1',
  instance: '',
  isWhole: true,
  queuedRepairs: 0,
  nodes,
  layout: { epoch: 1, width: 4, standardParity: 2, reducedParity: 1 },
});
const verdict = (more: Partial<Verdict>): Verdict => ({
  code: 'well',
  spareShards: 2,
  parityShards: 2,
  partitions: 1024,
  partitionsAtRisk: 0,
  partitionsWithoutWrites: 0,
  partitionsWithoutReads: 0,
  asOf: '2026-12-23T08:00:00Z',
  missing: [],
  advice: [],
  ...more,
});

describe('a node', () => {
  it('is well only with all of its drives', () => {
    expect(nodeStanding(node([drive(), drive()]))).toEqual({ state: 'ok', words: 'healthy' });
    expect(nodeStanding(node([drive(), drive({ state: 'offline' })]))).toEqual({ state: 'bad', words: 'drive 2 failing' });
    expect(nodeStanding(node([drive({ aside: 'lagging' }), drive()]))).toEqual({ state: 'warn', words: 'check drive 1' });
    expect(nodeStanding(node([drive({ healing: 'rebuilding', healProgress: 0.64 })]))).toEqual({
      state: 'work',
      words: 'healing 64 %',
    });
  });

  it('that is silent takes its drives with it, whatever was last known of them', () => {
    const away = node([drive()], { state: 'failed' });
    expect(nodeStanding(away).state).toBe('bad');
    expect(driveStanding(away.drives[0]!, away).state).toBe('bad');
  });
});

describe('the verdict', () => {
  it('says how many drives may fail', () => {
    const c = cluster([node([drive({ healing: 'rebuilding', healProgress: 0.5 })])]);
    expect(verdictSentence(verdict({ code: 'degraded', spareShards: 1 }), c).detail).toBe(
      'One drive is being rebuilt. Meanwhile, any drive can fail without data loss.',
    );
    expect(verdictSentence(verdict({}))).toMatchObject({ trouble: null, detail: 'Any two drives can fail without data loss.' });
  });

  it('never calls a store safe that has no spare', () =>
    expect(verdictSentence(verdict({ spareShards: 0 }))).toMatchObject({ rest: expect.not.stringContaining('safe') }));

  it('names the unit whose loss the layout does not survive', () => {
    const accepts = { standard: true, reducedRedundancy: true, encrypted: true, deletes: true };
    const trouble = (drives: number, nodes: number) =>
      verdictSentence(verdict({ code: 'noRedundancy', safety: { reads: { drives, nodes, zones: 0 }, accepts, nodes: 4, zones: 2 } })).trouble;
    expect([trouble(0, 0), trouble(2, 0), trouble(2, 2)]).toEqual(['drive', 'node', 'zone'].map(unit => `One lost ${unit} would lose data.`));
  });

  it('names what must come back', () => {
    const now = new Date(2026, 11, 23, 9, 0);
    const said = verdictSentence(
      verdict({
        code: 'writesFail',
        partitionsWithoutWrites: 212,
        missing: ['node3', 'node4'],
        since: new Date(2026, 11, 23, 3, 12).toISOString(),
      }),
      undefined,
      now,
    );
    expect(said).toMatchObject({ trouble: 'One write in five is rejected.', state: 'bad', rest: 'Reads are not affected.' });
    expect(said.detail).toBe(
      '212 of 1,024 partitions have too few drives online since 03:12. Bring node3 and node4 back online. No data is lost.',
    );
  });

  it('names full drives as the cause of rejected writes', () => {
    const advice = [{ code: 'driveFull', subject: 'node1 /data', message: 'The drive is full.', urgency: 'bad' } as const];
    expect(verdictSentence(verdict({ code: 'writesFail', partitionsWithoutWrites: 212, advice })).detail).toBe(
      '212 of 1,024 partitions have too few drives with free space. Drives are full: see below. No data is lost.',
    );
  });

  it('turns shares into words', () => {
    expect([1, 0.7, 0.5, 0.33, 0.2, 0.001].map(s => shareInWords(s, 'write'))).toEqual([
      'All writes are',
      'Most writes are',
      'Half of all writes are',
      'One write in three is',
      'One write in five is',
      'One write in 1,000 is',
    ]);
  });
});

it('what goes on has one line for a kind of job, and failures first', () => {
  const scrub = (progress: number) => ({ name: 'scrub', state: 'running' as const, progress, setAside: 0, setAsideRecords: [] });
  const idle = { name: 'layout', state: 'idle' as const, setAside: 0, setAsideRecords: [] };
  const failing = { name: 'lifecycle', state: 'failing' as const, error: 'No.', setAside: 0, setAsideRecords: [] };
  const going = goingOn(
    cluster([node([drive()], { jobs: [scrub(0.2), idle] }), node([drive()], { name: 'node2', jobs: [scrub(0.4), failing] })]),
    undefined,
  );
  expect(going.map(g => [g.id, g.state])).toEqual([
    ['failing node2 lifecycle ', 'warn'],
    ['scrub', 'work'],
  ]);
  expect(going[1]!.progress).toBeCloseTo(0.3);
});
