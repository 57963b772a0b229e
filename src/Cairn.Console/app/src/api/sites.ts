import { get, open, post, put, remove } from './admin';
import type { AdminResponses as Responses } from './generated';
import { query } from './request';
import type { Narrow } from './types';

export type Federation = Responses['GetFederation'];
export type Site = Narrow<
  Responses['ListSites']['nodes'][number],
  { state: 'starting' | 'joining' | 'active' | 'leaving' | 'failed' | 'left' }
>;
/** The progress of replication from this site to another. `pending` is null until that site follows this one. */
export type Destination = Responses['GetReplication']['destinations'][number];
export type Other = Site & Destination;
export type Conflict = Narrow<
  Responses['ListConflicts']['conflicts'][number],
  { reason: 'concurrent' | 'locked' | 'restored' | 'unfinished' }
>;
export type Write = Conflict['kept'];
export type SharedBucket = Responses['ListSharedBuckets']['buckets'][number];

export interface Sites {
  federation: Federation;
  /** Null if this store is not a site. */
  own: Site | null;
  others: Other[];
}

const entry = (conflict: Conflict) => query({ bucket: conflict.bucket, key: conflict.key, id: conflict.kept.id });

export const sites = {
  async read(signal: AbortSignal): Promise<Sites> {
    const federation = await get<Federation>('federation/status', signal);
    if (!federation.enabled) return { federation, own: null, others: [] };
    const [{ nodes }, { destinations }] = await Promise.all([
      get<Narrow<Responses['ListSites'], { nodes: Site[] }>>('federation/nodes', signal),
      get<Responses['GetReplication']>('federation/replication', signal),
    ]);
    const others = nodes.slice(1).flatMap(site => {
      const sent = destinations.find(d => d.node_id === site.node_id);
      return sent === undefined ? [] : [{ ...sent, ...site }];
    });
    return { federation, own: nodes[0]!, others };
  },
  conflicts: (from: string, signal: AbortSignal) =>
    get<Narrow<Responses['ListConflicts'], { conflicts: Conflict[] }>>(`federation/conflicts${query({ from })}`, signal),
  content: (conflict: Conflict, signal: AbortSignal) => open(`federation/conflicts/content${entry(conflict)}`, signal),
  restore: (conflict: Conflict) => post(`federation/conflicts/restore${entry(conflict)}`),
  drop: (conflict: Conflict) => remove(`federation/conflicts${entry(conflict)}`),
  buckets: (signal: AbortSignal) => get<Responses['ListSharedBuckets']>('federation/buckets', signal),
  rules: (bucket: string, signal: AbortSignal) => get<object>(`federation/rules${query({ bucket })}`, signal),
  setRules: (bucket: string, json: string) => put(`federation/rules${query({ bucket })}`, json),
  repair: () => post<Responses['RepairSites']>('federation/repair'),
  remove: (id: string) => remove(`federation/nodes${query({ site: id })}`),
};
