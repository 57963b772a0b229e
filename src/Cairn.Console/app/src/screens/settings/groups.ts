import type { Setting, Settings } from '../../api/diagnostics';

/** A setting with each of its values, and the nodes that have it. */
export interface Row {
  name: string;
  description: string;
  isSet: boolean;
  values: { setting: Setting; nodes: string[] }[];
}

/** The first match counts, and the last group takes settings that this page does not know. */
const groups: [title: string, names: RegExp][] = [
  ['Drives and data', /^(VOLUMES|WAL|STORAGE|SCRUB|BACKGROUND|LIFECYCLE|FORGET)/],
  ['Clients', /^(ADDRESS|STORE_|SERVER|CONSOLE|WEBSITE|REGION|DOMAIN|CERTS|SIGNATURE|OBJECT)/],
  ['Cluster', /^(CLUSTER|NODE|GOSSIP|HEARTBEAT|FAILED|LEAVE|DRAIN)/],
  ['Backup', /^BACKUP/],
  ['Keys', /^(ROOT|CREDENTIALS|MASTER|PLAIN)/],
  ['Sign-in', /^IDENTITY/],
  ['Monitoring', /^(METRICS|AUDIT|LOG|OTLP|NOTIFY)/],
  ['Other', /^/],
];

export function rowsOf(nodes: Settings['nodes']): Row[] {
  const rows = new Map<string, Row>();
  for (const { node, settings } of nodes) {
    for (const setting of settings) {
      const row = rows.get(setting.name) ?? { name: setting.name, description: setting.description, isSet: false, values: [] };
      const same = row.values.find(v => v.setting.value === setting.value && v.setting.origin === setting.origin && v.setting.source === setting.source);
      if (same) same.nodes.push(node);
      else row.values.push({ setting, nodes: [node] });
      row.isSet ||= setting.origin !== 'default';
      rows.set(setting.name, row);
    }
  }

  return [...rows.values()];
}

export function grouped(rows: Row[]): { title: string; rows: Row[] }[] {
  const titleOf = (row: Row) => groups.find(([, names]) => names.test(row.name.replace('CAIRN_', '')))![0];
  return groups.map(([title]) => ({ title, rows: rows.filter(r => titleOf(r) === title) })).filter(g => g.rows.length > 0);
}
