// What the admin API answers and takes. Fields that have no value are absent.

export interface Session {
  user: string;
  account?: string;
  isRoot: boolean;
  end: string;
  /** The release of the node that answered. */
  version?: string;
  /** Where programs reach the S3 API. */
  endpoint?: string;
  /** Admin actions that the caller is allowed, such as admin:ServerInfo. */
  actions: string[];
  /** Changes that nothing allows the caller: s3:CreateBucket, or those of objects at the place that was asked about. */
  lacks?: string[];
}

export type VerdictCode = 'well' | 'serviceFailing' | 'writesAtRisk' | 'siteQuorumLost' | 'writesFail' | 'readsFail' | 'dataLost';

export interface Advice {
  code: string;
  subject: string;
  message: string;
  urgency: 'warn' | 'bad';
  deadline?: string | null;
}

export interface Verdict {
  code: VerdictCode;
  /** Drives that may still fail for the partition that has lost most. */
  spareShards: number;
  /** The same while every drive is there and whole. */
  parityShards: number;
  /** How many drives of the answering node share one device, if several do. */
  drivesOnOneDevice?: number | null;
  partitions: number;
  partitionsAtRisk: number;
  partitionsWithoutWrites: number;
  partitionsWithoutReads: number;
  since?: string | null;
  asOf: string;
  /** Nodes that did not answer. */
  missing: string[];
  advice: Advice[];
}

export interface MetricMark {
  time: string;
  node: string;
  kind: string;
  text: string;
}

export interface MetricHistory {
  asOf: string;
  missing: string[];
  stepSeconds: number;
  /** Seconds since 1970. */
  times: number[];
  /** A value for each time; null where nothing was measured. */
  series: Record<string, (number | null)[]>;
  marks: MetricMark[];
}

export interface Capacity {
  usable: number;
  used: number;
  raw: number;
  rawUsed: number;
  asOf: string;
  /** Nodes with a drive whose size is not known, and is left out. */
  missing: string[];
}

export interface Job {
  name: string;
  drive?: string;
  state: 'idle' | 'running' | 'failing';
  progress?: number;
  remainingSeconds?: number;
  detail?: string;
  ended?: string;
  error?: string;
  errorAt?: string;
  setAside: number;
  setAsideRecords: string[];
}

export interface Drive {
  id: string;
  state: 'online' | 'recovering' | 'offline' | 'poisoned';
  aside?: 'node' | 'silent' | 'lagging' | 'ontrial';
  healing: 'idle' | 'catching' | 'rebuilding' | 'waiting';
  healProgress: number;
  healFailures: number;
  /** Of the answering node's calls to it since that node started. */
  errors?: number;
  meanCallMs?: number;
  unhealed?: string;
  healWaitsFor?: string;
  healRemainingSeconds?: number;
  path?: string;
  problem?: string;
  usedBytes?: number;
  freeBytes?: number;
  isFull: boolean;
}

export interface DriveReport {
  holds: number;
  partitions: number;
  /** Each node's calls to the drive since that node started. */
  seenBy: { node: string; errors: number; meanCallMs?: number }[];
  missing: string[];
  asOf: string;
}

export interface RestartTurn {
  /** The process of each node that answered. */
  instances: Record<string, string>;
  /** Sentences; none: the next node may go. */
  waitsFor: string[];
}

export interface Node {
  name: string;
  state: 'starting' | 'joining' | 'active' | 'leaving' | 'failed' | 'unknown';
  isSuspect: boolean;
  isUnreachable: boolean;
  address?: string;
  version?: string;
  zone?: string;
  silentSeconds?: number;
  roundTripMs?: number;
  clockDeviationSeconds?: number;
  jobs?: Job[];
  drives: Drive[];
}

export interface Cluster {
  deployment: string;
  answeredBy: string;
  instance: string;
  isWhole: boolean;
  queuedRepairs: number;
  layout: { epoch: number; width: number; standardParity: number; reducedParity: number };
  nodes: Node[];
  canWrite?: boolean;
  reasons?: { code: string; isBlocking: boolean; message: string }[];
}

export interface LayoutDrive {
  id: string;
  node: string;
  zone?: string;
  weight: number;
  duty: 'active' | 'leaving' | 'left';
  holds: number;
  willHold: number;
  fair?: number;
}

export interface Layout {
  epoch: number;
  state: 'at rest' | 'moving' | 'stopped';
  waiting: number;
  underWay: number;
  toDrop: number;
  moved: { shards: number; objects: number; bytes: number; seconds: number };
  objectsLeft?: number;
  remainingSeconds?: number;
  voters: string[];
  drives: LayoutDrive[];
  candidates: { node: string; drives: string[] }[];
}

export interface LayoutChange {
  epoch?: number;
  add?: string[];
  drain?: string[];
  keep?: string[];
  weights?: Record<string, number>;
  zones?: Record<string, string>;
}

export interface LayoutPlan {
  epoch: number;
  moves: number;
  drives: LayoutDrive[];
  transfers: { from: string; to: string; shards: number }[];
  mayFail?: 'zone' | 'node' | 'drive' | 'nothing';
  estimate?: { bytes: number; seconds: number; isPaceMeasured: boolean };
}

export interface Heal {
  id: string;
  isNew: boolean;
  bucket?: string;
  prefix?: string;
  verify: boolean;
  state: 'running' | 'done';
  isWhole: boolean;
  started: string;
  seconds: number;
  nodes: {
    node: string;
    state: 'running' | 'done' | 'absent' | 'other';
    progress?: number;
    checked: number;
    bytes: number;
    repaired: number;
    unrepaired: number;
    unrepairedObjects: string[];
    absentDrives: string[];
  }[];
}

export interface LifecycleForecast {
  at: string;
  seen: number;
  losses: {
    rule: string;
    key: string;
    version: string;
    size: number;
    kind: 'current' | 'noncurrent' | 'deleteMarker' | 'upload';
  }[];
  next?: string;
}

export interface Usage {
  /** Of all versions. */
  size: number;
  currentSize: number;
  objects: number;
}

export interface BucketReport {
  name: string;
  /** Missing: not counted yet, or not for the caller to know. */
  usage?: Usage;
  /** At the end of each day, oldest first, and then now. */
  sizes: number[];
  growth?: number;
  quota?: number;
}

export interface BucketReports {
  isKept: boolean;
  buckets: BucketReport[];
  next?: string;
}

export interface PrefixUsage {
  usage: Usage;
  /** False: there is more than was counted. */
  isComplete: boolean;
  outline?: { key: string; before: number }[];
}

export interface EventTargetReport {
  arn: string;
  state: 'unused' | 'ok' | 'failing' | 'missing';
  lastSent?: string;
  waitingSince?: string;
  error?: string;
  lostAt?: string;
}

export interface Share {
  id: string;
  bucket: string;
  key: string;
  version?: string | null;
  end: string;
  created: string;
}

export interface User {
  name: string;
  isEnabled: boolean;
  expires?: string;
  policies: string[];
  groups: string[];
  accessKeys: string[];
  created: string;
}

export interface UserRequest {
  name: string;
  policies?: string[];
  expires?: string;
  accessKey?: string;
  secretKey?: string;
  hasNoKey?: boolean;
}

export interface Group {
  name: string;
  isEnabled: boolean;
  members: string[];
  policies: string[];
  created: string;
}

export interface Policy {
  name: string;
  isBuiltIn: boolean;
  users: string[];
  groups: string[];
  /** Absent in lists. */
  document?: unknown;
}

export interface AccessKey {
  accessKey: string;
  /** Empty: root. */
  user: string;
  isEnabled: boolean;
  created: string;
  expires?: string;
  description?: string;
  policy?: unknown;
}

export interface KeyUsage {
  lastUsed: Record<string, string>;
  /** Uses before it may be forgotten. */
  since: string;
  isComplete: boolean;
}

export interface KeyRequest {
  accessKey?: string;
  secretKey?: string;
  user?: string;
  policy?: unknown;
  expires?: string;
  description?: string;
}

/** The secret is shown once and never again. */
export interface KeyReceipt {
  accessKey?: string;
  secretKey?: string;
  user: string;
}

export interface AccessQuestion {
  user?: string;
  accessKey?: string;
  action: string;
  resource: string;
  context?: Record<string, string>;
}

export interface AccessAnswer {
  isAllowed: boolean;
  explanation: string;
  reason: string;
  policy?: string;
  statement?: number;
  sid?: string;
}
