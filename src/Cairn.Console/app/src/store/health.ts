import type { Cluster, Drive, Node, Verdict } from '../api/types';
import { count, counted, names, percent, time } from '../format';
import type { State } from '../parts/State';

/** How a thing stands, in a few words. */
export interface Standing {
  state: State;
  words: string;
}

const Well: Standing = { state: 'ok', words: 'healthy' };

/** A node that does not answer takes its drives with it. */
export const isAway = (node: Node): boolean =>
  node.state === 'failed' || node.state === 'unknown' || node.isUnreachable || node.isSuspect;

export function driveStanding(drive: Drive, node: Node): Standing {
  if (isAway(node)) return { state: 'bad', words: 'node offline' };
  if (drive.state === 'poisoned') return { state: 'bad', words: 'write failed' };
  if (drive.state === 'offline') return { state: 'bad', words: 'offline' };
  if (drive.healing === 'rebuilding') return { state: 'work', words: `rebuilding, ${percent(drive.healProgress)}` };
  if (drive.healing === 'catching') return { state: 'work', words: 'catching up' };
  if (drive.healing === 'waiting') return { state: 'warn', words: drive.healWaitsFor ?? 'waiting to heal' };
  if (drive.state === 'recovering') return { state: 'work', words: 'recovering' };
  if (drive.isFull) return { state: 'warn', words: 'full' };
  if (drive.healFailures > 0) return { state: 'warn', words: `${counted(drive.healFailures, 'object')} could not be healed` };
  if (drive.aside === 'silent' || drive.aside === 'ontrial') return { state: 'warn', words: 'timed out' };
  if (drive.aside === 'lagging') return { state: 'warn', words: 'slower than the others' };
  return Well;
}

const rank: Record<State, number> = { bad: 4, warn: 3, work: 2, off: 1, ok: 0 };

export function nodeStanding(node: Node): Standing {
  if (node.isUnreachable) return { state: 'bad', words: 'unreachable from this node' };
  if (isAway(node)) return { state: 'bad', words: 'offline' };
  if (node.state === 'starting' || node.state === 'joining') return { state: 'work', words: 'starting' };
  if (node.state === 'leaving') return { state: 'work', words: 'leaving' };
  const drives = node.drives.map((drive, i) => ({ number: i + 1, drive, ...driveStanding(drive, node) }));
  const worst = drives.reduce((a, b) => (rank[b.state] > rank[a.state] ? b : a), {
    state: 'ok' as State,
    words: '',
    number: 0,
    drive: null as Drive | null,
  });
  if (worst.state === 'ok') return Well;
  const alike = drives.filter(d => d.state === worst.state);
  if (worst.state === 'work') {
    const progress = alike.reduce((sum, d) => sum + d.drive.healProgress, 0) / alike.length;
    return { state: 'work', words: progress < 1 ? `healing ${percent(progress)}` : 'healing' };
  }

  const which = alike.length === 1 ? `drive ${worst.number}` : `${count(alike.length)} drives`;
  return { state: worst.state, words: worst.state === 'bad' ? `${which} failing` : `check ${which}` };
}

/** The drive's place in its node, from 1, as people count bays. A silent node tells no paths, so a number could name the wrong one. */
export function driveName(node: Node, drive: Drive): string {
  const isPlaced = drive.path !== undefined || !isAway(node);
  return `Drive ${isPlaced ? node.drives.indexOf(drive) + 1 : drive.id.slice(0, 8)} on ${node.name}`;
}

export function findDrive(cluster: Cluster | undefined, id: string | null): { node: Node; drive: Drive } | null {
  for (const node of cluster?.nodes ?? []) {
    const drive = node.drives.find(d => d.id === id);
    if (drive !== undefined) return { node, drive };
  }

  return null;
}

const Numbers = ['no', 'one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine', 'ten'];
const inWords = (n: number) => Numbers[n] ?? count(n);

/** "All writes are", "Half of all writes are", "One write in five is". */
export function shareInWords(share: number, what: string): string {
  if (share >= 1) return `All ${what}s are`;
  if (share > 0.55) return `Most ${what}s are`;
  if (share >= 0.45) return `Half of all ${what}s are`;
  return `One ${what} in ${inWords(Math.max(3, Math.round(1 / share)))} is`;
}

export interface Sentence {
  /** What is wrong, in the colour of its state; null: nothing. */
  trouble: string | null;
  state: State;
  rest: string;
  detail: string;
}

/** The verdict for people: the answer first, then what it rests on. */
export function verdictSentence(verdict: Verdict, cluster?: Cluster, now = new Date()): Sentence {
  const since = verdict.since == null ? '' : ` since ${time(verdict.since, now)}`;
  const away = verdict.missing;
  const isFull = verdict.code === 'writesFail' && verdict.advice.some(one => one.code === 'driveFull' && one.urgency === 'bad');
  const cause = isFull ? 'Drives are full: see below.' : 'The cause is a drive problem: see below.';
  const back = away.length === 0 ? cause : `Bring ${names(away)} back online.`;
  const lack = isFull ? 'too few drives with free space' : 'too few drives online';
  const few = (n: number) => `${count(n)} of ${counted(verdict.partitions, 'partition')} ${n === 1 ? 'has' : 'have'} ${lack}${since}.`;
  const areReadsSure = verdict.safety === undefined || verdict.safety.reducedReads !== undefined;
  const spare = spareDisks(verdict);
  switch (verdict.code) {
    case 'dataLost':
      return {
        trouble: 'Data was lost.',
        state: 'bad',
        rest: 'The remaining data is readable.',
        detail: 'Some versions have too few intact shards left. The alerts name them, and say what you can do.',
      };
    case 'readsFail':
      return {
        trouble: `${shareInWords(verdict.partitionsWithoutReads / verdict.partitions, 'read')} rejected.`,
        state: 'bad',
        rest: 'The data will be available when its drives are back.',
        detail: `${few(verdict.partitionsWithoutReads)} ${back}`,
      };
    case 'writesFail':
      return {
        trouble: `${shareInWords(verdict.partitionsWithoutWrites / verdict.partitions, 'write')} rejected.`,
        state: 'bad',
        rest: areReadsSure ? 'Reads are not affected.' : 'Some reads may fail too.',
        detail: `${few(verdict.partitionsWithoutWrites)} ${back}${areReadsSure ? ' No data is lost.' : ''}`,
      };
    case 'siteQuorumLost':
      return {
        trouble: 'Writes are rejected.',
        state: 'bad',
        rest: 'Too few of the other sites are connected.',
        detail: 'Writes resume when enough sites are back. No data is lost.',
      };
    case 'writesAtRisk':
      return {
        trouble: 'One more failure would stop writes.',
        state: 'warn',
        rest: spare > 0 ? 'All data is safe.' : 'It could also lose data.',
        detail:
          `${count(verdict.partitionsAtRisk)} of ${counted(verdict.partitions, 'partition')} ` +
          `${verdict.partitionsAtRisk === 1 ? 'has' : 'have'} no drive to spare for writes${since}. ${away.length === 0 ? '' : back}`.trimEnd(),
      };
    case 'keyMissing':
      return {
        trouble: 'A master key is missing.',
        state: 'bad',
        rest: 'Some encrypted objects cannot be read.',
        detail: 'The alerts name the key, and say how to add it.',
      };
    case 'resourceExhausted':
      return {
        trouble: 'A node is refusing some work.',
        state: 'bad',
        rest: 'It has run out of a resource.',
        detail: 'The alerts say which resource it is, and what to do.',
      };
    case 'noRedundancy':
      return {
        trouble: `One lost ${weakUnit(verdict)} would lose data.`,
        state: 'bad',
        rest: 'Objects can be read and written.',
        detail: 'The layout does not protect the data against that failure. The alerts say what to do.',
      };
    case 'unknown':
      return {
        trouble: 'The health of the store is not fully known.',
        state: 'warn',
        rest: '',
        detail: 'A part of the store could not be examined. The alerts say which.',
      };
    case 'degraded':
      return {
        trouble: 'The store is degraded.',
        state: 'warn',
        rest: areReadsSure ? 'Objects can be read and written.' : 'Some reads may fail.',
        detail: spare > 0 ? marginDetail(verdict, cluster) : 'One more failure could lose data.',
      };
    case 'serviceFailing':
      return {
        trouble: 'A service is failing.',
        state: 'warn',
        rest: 'Objects can be read and written.',
        detail: 'Tables, replication, event notifications or backups are failing. The alerts say which.',
      };
    case 'well':
      if (verdict.drivesOnOneDevice !== undefined && spare === 0) {
        return {
          trouble: null,
          state: 'ok',
          rest: 'The store is healthy, but its drives share one disk.',
          detail: `${count(verdict.drivesOnOneDevice)} drives would fail with that disk, which can lose data. Give each drive its own disk.`,
        };
      }

      return {
        trouble: null,
        state: 'ok',
        detail: marginDetail(verdict, cluster),
        rest: spare > 0 ? 'The store is healthy. All data is safe.' : 'The store is healthy, but has no redundancy.',
      };
  }
}

/** Drives that share a disk count as one. */
const spareDisks = (verdict: Verdict): number => verdict.safety?.reads?.drives ?? verdict.spareShards;

function weakUnit({ safety }: Verdict): string {
  if (safety?.reads === undefined || safety.reads.drives + safety.reads.nodes === 0) return 'drive';
  return safety.reads.nodes === 0 && safety.nodes > 1 ? 'node' : 'zone';
}

function marginDetail(verdict: Verdict, cluster: Cluster | undefined): string {
  const { missing } = verdict;
  const spare = spareDisks(verdict);
  if (spare <= 0) return 'There is only one copy of each object. For important data, add drives.';
  const may = `${spare === 1 ? 'any drive' : `any ${inWords(spare)} drives`} can fail without data loss.`;
  const sentence = may.charAt(0).toUpperCase() + may.slice(1);
  if (missing.length > 0) return `${names(missing)} ${missing.length === 1 ? 'is' : 'are'} offline. Even so, ${may}`;
  const healing =
    cluster?.nodes.flatMap(n => n.drives).filter(d => d.healing === 'rebuilding' || d.healing === 'catching').length ?? 0;
  if (healing === 0) return sentence;
  const some = healing === 1 ? 'One drive is' : `${inWords(healing).replace(/^./, c => c.toUpperCase())} drives are`;
  return `${some} being rebuilt. Meanwhile, ${may}`;
}
