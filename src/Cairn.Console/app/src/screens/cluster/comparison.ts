import type { LayoutSummary } from '../../api/types';
import { bytes, counted } from '../../format';

/** One property of the store before and after a change. */
export interface Comparison {
  name: string;
  before: string;
  after: string;
}

function describeMargin({ drives, nodes, zones }: LayoutSummary['reads']): string {
  if (drives === 0 && nodes === 0) return 'nothing';
  const units = drives === 0 ? [] : [counted(drives, 'drive')];
  if (nodes > 0) units.push(counted(nodes, 'node'));
  if (zones > 0) units.push(counted(zones, 'zone'));
  return units.join(', or ') + (drives === 0 ? ', but not of a shared disk' : '');
}

function describeZone(summary: LayoutSummary, name: string): string {
  const zone = summary.zones?.find(z => z.name === name);
  if (zone === undefined) return 'not in use';
  let loss = 'reads and writes stop';
  if (zone.readsSurvive) loss = zone.writesSurvive ? 'reads and writes continue' : 'only reads continue';
  return zone.limitsCapacity ? `${loss}; this zone limits the capacity` : loss;
}

export function compare(before: LayoutSummary, after: LayoutSummary): Comparison[] {
  const row = (name: string, describe: (summary: LayoutSummary) => string) => ({
    name,
    before: describe(before),
    after: describe(after),
  });
  const zones = new Set([...(before.zones ?? []), ...(after.zones ?? [])].map(zone => zone.name));
  return [
    row('Erasure code', s => `${s.code}, ${s.isCodeFixed ? 'fixed' : 'automatic'}`),
    row('Usable capacity', s => (s.usableBytes === undefined ? 'unknown' : bytes(s.usableBytes))),
    row('Reads survive the loss of', s => describeMargin(s.reads)),
    row('Writes survive the loss of', s => describeMargin(s.writes)),
    ...[...zones].sort().map(name =>
      row(name === '' ? 'If the nodes without a zone fail' : `If zone ${name} fails`, s => describeZone(s, name)),
    ),
  ];
}
