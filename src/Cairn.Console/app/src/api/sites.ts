import { get, open, post, put, remove } from './admin';
import { query } from './request';

export interface Federation {
  enabled: boolean;
  node_id: string;
  state: string;
  replication_mode: string;
  write_quorum: number;
  has_quorum: boolean;
  problems: string[];
}

export interface Site {
  node_id: string;
  id: string;
  address: string;
  state: 'starting' | 'joining' | 'active' | 'leaving' | 'failed' | 'left';
  region: string;
  last_seen: string | null;
}

/** What this site sends to another one. */
export interface Destination {
  /** null: that site does not follow this one yet. */
  pending: number | null;
  behind_ms: number;
  lag: { p95_ms: number };
  bytes_sent: number;
  compared_so_far: number | null;
  last_compared: string | null;
}

export type Other = Site & Destination;

export interface Write {
  id: string;
  site: string;
  time: string;
  size: number;
}

export interface Conflict {
  bucket: string;
  key: string;
  reason: 'concurrent' | 'locked' | 'restored' | 'unfinished';
  kept: Write;
  current: Write | null;
  is_open: boolean;
}

export interface SharedBucket {
  name: string;
  /** The ids of the sites that it is sent to. */
  sites: string[];
  is_filtered: boolean;
}

export interface Sites {
  federation: Federation;
  /** null: this store is no site. */
  own: Site | null;
  others: Other[];
}

const entry = (conflict: Conflict) => query({ bucket: conflict.bucket, key: conflict.key, id: conflict.kept.id });

export const sites = {
  async read(signal: AbortSignal): Promise<Sites> {
    const federation = await get<Federation>('federation/status', signal);
    if (!federation.enabled) return { federation, own: null, others: [] };
    const [{ nodes }, { destinations }] = await Promise.all([
      get<{ nodes: Site[] }>('federation/nodes', signal),
      get<{ destinations: (Destination & { node_id: string })[] }>('federation/replication', signal),
    ]);
    const others = nodes.slice(1).flatMap(site => {
      const sent = destinations.find(d => d.node_id === site.node_id);
      return sent === undefined ? [] : [{ ...sent, ...site }];
    });
    return { federation, own: nodes[0]!, others };
  },
  conflicts: (from: string, signal: AbortSignal) =>
    get<{ conflicts: Conflict[]; next: string | null }>(`federation/conflicts${query({ from })}`, signal),
  content: (conflict: Conflict, signal: AbortSignal) => open(`federation/conflicts/content${entry(conflict)}`, signal),
  restore: (conflict: Conflict) => post(`federation/conflicts/restore${entry(conflict)}`),
  drop: (conflict: Conflict) => remove(`federation/conflicts${entry(conflict)}`),
  buckets: (signal: AbortSignal) => get<{ buckets: SharedBucket[]; next: string | null }>('federation/buckets', signal),
  rules: (bucket: string, signal: AbortSignal) => get<object>(`federation/rules${query({ bucket })}`, signal),
  setRules: (bucket: string, json: string) => put(`federation/rules${query({ bucket })}`, json),
  repair: () => post<{ unreached: string[] }>('federation/repair'),
  remove: (id: string) => remove(`federation/nodes${query({ site: id })}`),
};
