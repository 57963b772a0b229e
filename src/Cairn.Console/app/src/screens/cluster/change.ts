import type { LayoutChange, LayoutPlan } from '../../api/types';
import { quote } from '../../shell';
import { groupBy } from '../../store/group';

/**
 * What the address of the screen asks for, so that a plan can be sent around and survives a reload. `waiting` names the
 * nodes that have drives to add. The value "waiting" selects them all, and so does a request for a code alone.
 */
export function readChange(values: URLSearchParams, waiting: string[] = []): LayoutChange {
  const zones = values
    .getAll('zone')
    .map(z => [z.slice(0, z.indexOf('=')), z.slice(z.indexOf('=') + 1)] as const)
    .filter(([node]) => node !== '');
  const code = values.get('code') ?? '';
  const change: LayoutChange = {
    add: values.getAll('add'),
    drain: values.getAll('drain'),
    keep: values.getAll('keep'),
    zones: Object.fromEntries(zones),
    ...toCodeChoice(code),
  };
  const addsAll = values.has('waiting') || (code !== '' && !changesDrives(change));
  return addsAll ? { ...change, add: waiting } : change;
}

/** Translates a code, "auto", "keep" or nothing into the fields of a request. */
export function toCodeChoice(code: string): Pick<LayoutChange, 'code' | 'keepCode'> {
  if (code === '') return {};
  return code === 'keep' ? { keepCode: true } : { code };
}

export const readCodeChoice = (change: LayoutChange): string => (change.keepCode ? 'keep' : (change.code ?? ''));

export function withCodeChoice(change: LayoutChange, code: string): LayoutChange {
  const { code: _code, keepCode: _keepCode, ...rest } = change;
  return { ...rest, ...toCodeChoice(code) };
}

export function writeChange(change: LayoutChange): string {
  const values = new URLSearchParams();
  for (const name of ['add', 'drain', 'keep'] as const) for (const value of change[name] ?? []) values.append(name, value);
  for (const [node, zone] of Object.entries(change.zones ?? {})) if (zone !== '') values.append('zone', `${node}=${zone}`);
  if (readCodeChoice(change) !== '') values.set('code', readCodeChoice(change));
  return values.toString();
}

export const changesDrives = (change: LayoutChange): boolean =>
  (change.add ?? []).length +
    (change.drain ?? []).length +
    (change.keep ?? []).length +
    Object.keys(change.zones ?? {}).length >
  0;

export const isEmpty = (change: LayoutChange): boolean => !changesDrives(change) && readCodeChoice(change) === '';

/** The same change as a command. */
export function asCommand(change: LayoutChange, epoch: number): string {
  const parts = [
    ...(change.add ?? []).map(v => `--add ${quote(v)}`),
    ...(change.drain ?? []).map(v => `--drain ${quote(v)}`),
    ...(change.keep ?? []).map(v => `--keep ${quote(v)}`),
    ...Object.entries(change.zones ?? {}).map(([node, zone]) => `--zone ${quote(`${node}=${zone}`)}`),
    ...(change.code ? [`--code ${quote(change.code)}`] : []),
    ...(change.keepCode ? ['--keep-code'] : []),
    `--epoch ${epoch}`,
  ];
  return `cairn admin layout apply ${parts.join(' ')}`;
}

/** What a node holds before and after a plan. */
export interface Share {
  node: string;
  zone: string;
  before: number;
  after: number;
}

export function sharesOf(plan: LayoutPlan): Share[] {
  return [
    ...groupBy(
      plan.drives.filter(d => d.duty !== 'left'),
      d => d.node,
    ),
  ]
    .map(([node, drives]) => ({
      node,
      zone: drives[0]!.zone ?? '',
      before: drives.reduce((sum, d) => sum + d.holds, 0),
      after: drives.reduce((sum, d) => sum + d.willHold, 0),
    }))
    .filter(s => s.before + s.after > 0);
}

export interface Flow {
  from: string;
  to: string;
  shards: number;
}

/** How much goes from node to node, the most first. */
export function flowsOf(plan: LayoutPlan): Flow[] {
  const nodeOf = new Map(plan.drives.map(d => [d.id, d.node]));
  const flows = new Map<string, Flow>();
  for (const t of plan.transfers) {
    const [from, to] = [nodeOf.get(t.from) ?? t.from, nodeOf.get(t.to) ?? t.to];
    const key = `${from}\n${to}`;
    const flow = flows.get(key) ?? { from, to, shards: 0 };
    flow.shards += t.shards;
    flows.set(key, flow);
  }

  return [...flows.values()].sort((a, b) => b.shards - a.shards);
}

/** The average size of a partition's shard, from the plan's own estimate, or null if the plan has none. */
export function bytesPerShard(plan: Pick<LayoutPlan, 'estimate' | 'moves'>): number | null {
  return plan.estimate === undefined || plan.moves === 0 ? null : plan.estimate.bytes / plan.moves;
}
