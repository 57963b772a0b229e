import type { Other, Sites } from '../../api/sites';
import { count, counted, duration, names, time } from '../../format';
import type { State } from '../../parts/State';

/** A healthy link takes about a second. */
const BehindMs = 10_000;

export const delayText = (ms: number) => (ms < 10_000 ? `${(ms / 1000).toFixed(1)} s` : duration(ms / 1000));

export function standing(site: Other): { state: State; text: string } {
  if (site.state === 'failed')
    return { state: 'bad', text: site.last_seen === null ? 'offline' : `offline since ${time(site.last_seen)}` };
  if (site.state !== 'active') return { state: 'work', text: site.state };
  if (site.compared_so_far !== null) return { state: 'work', text: `resyncing, ${count(site.compared_so_far)} so far` };
  return site.behind_ms > BehindMs ? { state: 'warn', text: 'behind' } : { state: 'ok', text: 'up to date' };
}

/** The heading of the screen, and the sentence below it. */
export function verdict({ federation, own, others }: Sites): [string, string] {
  const name = own?.node_id ?? '';
  if (federation.state === 'left') return ['This site has left', 'It runs on its own. It can rejoin only with empty drives.'];
  if (others.length === 0) return ['No other site yet', `${name} is the only site. Add a second site to keep your data if this one is lost.`];
  const total = counted(others.length + 1, 'site');
  const silent = others.filter(site => standing(site).state === 'bad');
  const behind = others.filter(site => standing(site).state === 'warn');
  const lacking = others.filter(site => site.pending !== 0);
  const loss =
    lacking.length === 0
      ? `If ${name} were lost now, the others would have every change in its log.`
      : `If ${name} were lost now, ${names(
          lacking.map(site => `${site.node_id} would miss ${site.pending === null ? 'everything not yet synced' : counted(site.pending, 'change')}`),
        )}.`;
  if (!federation.has_quorum)
    return [`${total}, no write quorum`, `A write needs ${federation.write_quorum} sites, so this one only serves reads. ${loss}`];
  if (silent.length > 0) return [`${total}, ${silent.length} offline`, loss];
  if (behind.length > 0) return [`${total}, ${behind.length} behind`, loss];
  return [others.every(site => standing(site).state === 'ok') ? `${total}, all up to date` : `${total}, not all ready`, loss];
}
