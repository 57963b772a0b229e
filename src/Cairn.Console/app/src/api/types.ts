// Names for the bodies of the admin API. Their fields come from the OpenAPI document, and Cairn.Client.Admin explains them.

import type { AdminRequests as Requests, AdminResponses as Responses } from './generated';

/** Gives fields of T a more precise type. The document describes states as strings, and screens need the possible values. */
export type Narrow<T, Fields extends { [K in keyof Fields]: K extends keyof T ? T[K] : never }> = Omit<T, keyof Fields> & Fields;

export type Session = Responses['GetSession'];

export type VerdictCode =
  | 'well' | 'degraded' | 'unknown' | 'serviceFailing' | 'noRedundancy' | 'resourceExhausted' | 'writesAtRisk' | 'keyMissing'
  | 'siteQuorumLost' | 'writesFail' | 'readsFail' | 'dataLost';
export type Advice = Narrow<Responses['GetVerdict']['advice'][number], { urgency: 'warn' | 'bad' }>;
export type Verdict = Narrow<Responses['GetVerdict'], { code: VerdictCode; advice: Advice[] }>;
export type MetricHistory = Responses['GetMetricHistory'];
export type MetricMark = MetricHistory['marks'][number];
export type Capacity = Responses['GetCapacity'];
export type Backup = Narrow<Responses['GetBackup'], { state: 'off' | 'pending' | 'ok' | 'overdue' | 'failing' }>;
export type BackupTask = Backup['tasks'][number];

type NodeStatus = Responses['GetCluster']['nodes'][number];
export type Job = Narrow<NonNullable<NodeStatus['jobs']>[number], { state: 'idle' | 'running' | 'failing' }>;
export type Drive = Narrow<
  NodeStatus['drives'][number],
  {
    state: 'online' | 'recovering' | 'offline' | 'poisoned';
    aside?: 'node' | 'silent' | 'lagging' | 'ontrial';
    healing: 'idle' | 'catching' | 'rebuilding' | 'waiting';
  }
>;
export type Node = Narrow<
  NodeStatus,
  { state: 'starting' | 'joining' | 'active' | 'leaving' | 'failed' | 'unknown'; jobs?: Job[]; drives: Drive[] }
>;
export type Cluster = Narrow<Responses['GetCluster'], { nodes: Node[] }>;
export type DriveReport = Responses['GetDrive'];
export type RestartTurn = Responses['GetRestartTurn'];

export type LayoutDrive = Narrow<Responses['GetLayout']['drives'][number], { duty: 'active' | 'leaving' | 'left' }>;
export type Layout = Narrow<Responses['GetLayout'], { state: 'at rest' | 'moving' | 'stopped'; drives: LayoutDrive[] }>;
export type LayoutChange = Narrow<Requests['PlanLayout'], { epoch?: number; weights?: Record<string, number> }>;
export type LayoutPlan = Narrow<Responses['PlanLayout'], { drives: LayoutDrive[]; mayFail?: 'zone' | 'node' | 'drive' | 'nothing' }>;
export type LayoutSummary = NonNullable<LayoutPlan['after']>;
export type CodeChange = NonNullable<Cluster['layout']['codeChange']>;

type HealNode = Narrow<Responses['GetHeal']['nodes'][number], { state: 'running' | 'done' | 'absent' | 'other' }>;
export type Heal = Narrow<Responses['GetHeal'], { state: 'running' | 'done'; nodes: HealNode[] }>;

type Loss = Narrow<Responses['TryLifecycle']['losses'][number], { kind: 'current' | 'noncurrent' | 'deleteMarker' | 'upload' }>;
export type LifecycleForecast = Narrow<Responses['TryLifecycle'], { losses: Loss[] }>;
export type BucketReports = Responses['GetBuckets'];
export type BucketReport = BucketReports['buckets'][number];
export type PrefixUsage = Responses['GetUsage'];
export type Usage = PrefixUsage['usage'];
export type EventTargetReport = Narrow<Responses['ListEventTargets'][number], { state: 'unused' | 'ok' | 'failing' | 'missing' }>;
export type Share = Responses['ListShares']['shares'][number];

export type User = Responses['ListUsers'][number];
export type UserRequest = Narrow<Requests['AddUser'], { name: string }>;
export type Group = Responses['ListGroups'][number];
export type Role = Responses['ListRoles'][number];
export type Policy = Responses['ListPolicies'][number];
export type AccessKey = Responses['ListKeys'][number];
export type KeyUsage = Responses['GetKeyUsage'];
export type KeyRequest = Requests['CreateKey'];
export type KeyReceipt = Responses['CreateKey'];
export type AccessQuestion = Narrow<Requests['ExplainAccess'], { action: string; resource: string }>;
export type AccessAnswer = Responses['ExplainAccess'];
