import type { Cluster, Job, Layout } from '../api/types';
import { bytes, counted, end, names } from '../format';
import type { State } from '../parts/State';
import { codeOf, describeStage, oldCodeOf } from './code';
import { driveName } from './health';

/** Something that goes on, or that should and does not. */
export interface Going {
  id: string;
  state: State;
  title: string;
  /** 0 to 1; null: nobody can tell. */
  progress: number | null;
  detail: string;
  end: string;
  to: string;
}

/** What a kind of job does, for people. Jobs that only wait or watch are no work and stand here not. */
const Deeds: Record<string, string> = {
  repair: 'Repairing damaged objects',
  scrub: 'Scrubbing all drives',
  check: 'Checking all stored data',
  move: 'Moving data to other drives',
  'rotate-keys': 'Rewrapping object encryption keys',
  lifecycle: 'Applying lifecycle rules',
};

const left = (seconds: number | undefined) => (seconds === undefined ? '' : seconds < 60 ? 'finishes soon' : `finishes ${end(seconds)}`);

/** What the nodes do now, worst first. A kind of job that runs on several nodes is one entry. */
export function goingOn(cluster: Cluster | undefined, layout: Layout | undefined): Going[] {
  if (cluster === undefined) return [];
  const going: Going[] = [];
  const jobs = cluster.nodes.flatMap(node => (node.jobs ?? []).map(job => ({ node, job })));

  for (const { node, job } of jobs.filter(j => j.job.state === 'failing')) {
    going.push({
      id: `failing ${node.name} ${job.name} ${job.drive ?? ''}`,
      state: 'warn',
      progress: null,
      end: 'retries automatically',
      to: '/cluster',
      title: `${nameOf(job)} is failing on ${node.name}`,
      detail: job.error ?? '',
    });
  }

  for (const node of cluster.nodes) {
    for (const drive of node.drives.filter(d => d.healing === 'rebuilding' || d.healing === 'catching')) {
      going.push({
        id: `heal ${drive.id}`,
        state: 'work',
        title: `${driveName(node, drive)} is ${drive.healing === 'rebuilding' ? 'being rebuilt' : 'catching up'}`,
        progress: drive.healProgress,
        detail: drive.healWaitsFor === undefined ? '' : `waiting for ${drive.healWaitsFor}`,
        end: left(drive.healRemainingSeconds),
        to: `/cluster?drive=${encodeURIComponent(drive.id)}`,
      });
    }
  }

  if (layout !== undefined && layout.state !== 'at rest') {
    going.push(describeLayoutChange(layout, cluster.layout));
  }

  for (const [name, title] of Object.entries(Deeds)) {
    if (name === 'move') continue;
    const running = jobs.filter(j => j.job.name === name && j.job.state === 'running');
    if (running.length === 0) continue;
    const known = running.map(j => j.job.progress).filter(p => p !== undefined);
    const seconds = running.map(j => j.job.remainingSeconds).filter(s => s !== undefined);
    going.push({
      id: name,
      state: 'work',
      title,
      to: '/cluster',
      progress: known.length === 0 ? null : known.reduce((a, b) => a + b, 0) / known.length,
      detail: whereOf(
        running.map(j => j.node.name),
        cluster,
      ),
      end: seconds.length === 0 ? '' : left(Math.max(...seconds)),
    });
  }

  return going;
}

function describeLayoutChange(layout: Layout, codes: Cluster['layout']): Going {
  const { shards, bytes: size, seconds } = layout.moved;
  const all = shards + layout.waiting + layout.underWay;
  const isMoving = layout.state === 'moving';
  const move: Going = {
    id: 'layout',
    state: isMoving ? 'work' : 'off',
    to: '/cluster/layout',
    title: isMoving ? Deeds['move']! : 'The rebalance is stopped',
    progress: all === 0 ? null : shards / all,
    detail:
      seconds > 0 && size > 0
        ? `${bytes(size)} moved, ${bytes(size / seconds)}/s`
        : `${counted(layout.waiting, 'shard')} left to move`,
    end: isMoving ? left(layout.remainingSeconds) : '',
  };
  const change = codes.codeChange;
  if (change === undefined) return move;

  const course = `from ${oldCodeOf(change)} to ${codeOf(codes)}`;
  return {
    ...move,
    title: isMoving ? `Changing the erasure code ${course}` : `The change of the erasure code ${course} is paused`,
    // The first stage consists of the moves, and counts no partitions.
    progress: change.stage === 'announced' ? move.progress : change.partitionsDone / change.partitions,
    detail: describeStage(change),
  };
}

function whereOf(nodes: string[], cluster: Cluster): string {
  const different = [...new Set(nodes)];
  return different.length === cluster.nodes.length ? '' : `on ${names(different)}`;
}

const nameOf = (job: Job): string => `The job “${job.name}”`;
