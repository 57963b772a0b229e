import type { Capacity, Cluster, Layout, LayoutPlan, Session, Verdict } from '../src/api/types.ts';

export const session: Session = { user: 'ops', account: '', isRoot: true, end: '2099-01-01T00:00:00Z', actions: ['*'] };

export const verdict: Verdict = {
  code: 'degraded',
  spareShards: 7,
  parityShards: 8,
  partitions: 1024,
  partitionsAtRisk: 0,
  partitionsWithoutWrites: 0,
  partitionsWithoutReads: 0,
  asOf: new Date().toISOString(),
  missing: [],
  advice: [
    {
      code: 'driveFailing',
      subject: 'node2 /mnt/drive6',
      urgency: 'warn',
      message: 'Drive /mnt/drive6 of node2 is likely to fail soon. Drain it while it can still be read.',
    },
  ],
};

export const capacity: Capacity = {
  usable: 384e12,
  used: 216e12,
  raw: 768e12,
  rawUsed: 432e12,
  asOf: new Date().toISOString(),
  missing: [],
};

const drive = (node: number, n: number): Cluster['nodes'][0]['drives'][0] => ({
  id: `${node}${n}4ef207`,
  state: 'online',
  healing: 'idle',
  healProgress: 1,
  healFailures: 0,
  errors: 0,
  path: `/mnt/drive${n}`,
  usedBytes: 9.1e12 - ((node * 7 + n * 3) % 5) * 1e11,
  freeBytes: 6.9e12,
  isFull: false,
  ...(node === 2 && n === 6 ? { aside: 'lagging' as const } : {}),
  ...(node === 4 && n === 3
    ? { state: 'recovering' as const, healing: 'rebuilding' as const, healProgress: 0.64, healRemainingSeconds: 7800 }
    : {}),
});

const numbers = [1, 2, 3, 4, 5, 6];

export const cluster: Cluster = {
  deployment: '0197',
  answeredBy: 'node1',
  instance: 'a',
  isWhole: false,
  queuedRepairs: 0,
  canWrite: true,
  reasons: [],
  layout: { epoch: 41, width: 16, standardParity: 8, reducedParity: 4 },
  nodes: numbers.map(node => ({
    name: `node${node}`,
    state: 'active',
    isSuspect: false,
    isUnreachable: false,
    address: `node${node}:9000`,
    version: '1.2.0',
    zone: `rack ${'ABC'[Math.floor((node - 1) / 2)]}`,
    roundTripMs: 0.3,
    clockDeviationSeconds: 0.001,
    drives: [1, 2, 3, 4, 5, 6, 7, 8].map(n => drive(node, n)),
    jobs:
      node === 4
        ? [
            {
              name: 'heal',
              drive: '434ef207',
              state: 'running',
              progress: 0.64,
              remainingSeconds: 7800,
              setAside: 0,
              setAsideRecords: [],
            },
          ]
        : [],
  })),
};

export const layout: Layout = {
  epoch: 41,
  state: 'at rest',
  waiting: 0,
  underWay: 0,
  toDrop: 0,
  moved: { shards: 0, objects: 0, bytes: 0, seconds: 0 },
  voters: ['node1', 'node2', 'node3'],
  code: '8+8',
  isCodeFixed: false,
  drives: cluster.nodes.flatMap(n =>
    n.drives.map(d => ({
      id: d.id,
      node: n.name,
      zone: n.zone!,
      weight: 16,
      duty: 'active' as const,
      holds: 342,
      willHold: 342,
    })),
  ),
  candidates: [{ node: 'node7', drives: [1, 2, 3, 4, 5, 6, 7, 8].map(n => `new7${n}`) }],
};

const last = layout.drives.slice(0, 8).concat(
  layout.drives.slice(8, 16).map(d => ({ ...d, willHold: 0 })),
  layout.drives.slice(16),
);
const joining = layout.candidates[0]!.drives;

/** Whatever is asked: node2 leaves and node7 joins. */
export const plan: LayoutPlan = {
  epoch: 41,
  moves: 8 * 342,
  changesCode: false,
  drives: [
    ...last,
    ...joining.map(id => ({ id, node: 'node7', zone: 'rack A', weight: 16, duty: 'active' as const, holds: 0, willHold: 342 })),
  ],
  transfers: layout.drives.slice(8, 16).flatMap((d, i) => [
    { from: d.id, to: joining[i]!, shards: 280 },
    { from: layout.drives[32 + i]!.id, to: joining[i]!, shards: 62 },
    { from: d.id, to: layout.drives[i]!.id, shards: 62 },
  ]),
};

/** With CAIRN_MOCK=trouble: two of six nodes are away. */
export const trouble = {
  verdict: {
    ...verdict,
    code: 'writesFail',
    spareShards: 0,
    partitionsWithoutWrites: 212,
    partitionsAtRisk: 700,
    since: '2026-12-23T03:12:00Z',
    missing: ['node3', 'node4'],
    advice: [
      { code: 'nodeAway', subject: 'node3', urgency: 'bad', message: 'Silent since 03:12. Look at its power and its network.' },
      { code: 'nodeAway', subject: 'node4', urgency: 'bad', message: 'Silent since 03:12. Look at its power and its network.' },
    ],
  } satisfies Verdict,
  cluster: {
    ...cluster,
    canWrite: false,
    nodes: cluster.nodes.map(n =>
      ['node3', 'node4'].includes(n.name) ? { ...n, state: 'failed' as const, silentSeconds: 21000 } : n,
    ),
  } satisfies Cluster,
};
