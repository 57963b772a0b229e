import type { Advice, BucketReport, Cluster, Verdict } from '../../api/types';
import { bytesOf } from '../../format';
import { bucketSettingsPath } from '../../routes';
import { driveName } from '../../store/health';
import { fullness } from '../../store/usage';

/** What a piece of advice says first, and where its button leads. */
export interface Deed {
  title: string;
  button: string;
  to: string;
}

/** Advice about machines names its subject as "node" or "node path". A code that this page does not know stands as it came. */
export function deedOf(advice: Advice, cluster: Cluster | undefined, mayChange: boolean): Deed {
  const { code, subject } = advice;
  const [nodeName = '', ...rest] = subject.split(' ');
  const path = rest.join(' ');
  const node = cluster?.nodes.find(n => n.name === nodeName);
  const drive = node?.drives.find(d => d.path === path || `drive ${d.id}` === path);
  const name = node !== undefined && drive !== undefined ? driveName(node, drive) : subject;
  const to =
    drive !== undefined
      ? `/cluster?drive=${encodeURIComponent(drive.id)}`
      : node !== undefined
        ? `/cluster?node=${encodeURIComponent(node.name)}`
        : '/cluster';
  const show = (title: string): Deed => ({ title, button: 'View', to });
  switch (code) {
    case 'dataLost':
      return show(`${subject} cannot be rebuilt`);
    case 'dataUnreadable':
      return show(`${subject} cannot be read now`);
    case 'nodeAway':
      return show(`${subject} is offline`);
    case 'driveFailing':
      return show(`${name} is failing`);
    case 'driveFull':
      return show(`${name} is ${advice.urgency === 'bad' ? 'full' : 'nearly full'}`);
    case 'quota':
      return { title: `${subject} ${advice.urgency === 'bad' ? 'has reached' : 'is near'} its quota`, button: 'Manage quota', to: bucketSettingsPath(subject) };
    case 'replicationFailing':
    case 'eventsFailing':
    case 'tablesFailing':
      return { title: `${subject}: failing`, button: 'View', to: code === 'tablesFailing' ? '/tables' : '/buckets' };
    case 'backupFailing':
      return { title: 'The backup needs attention', button: 'View backup', to: '/backup' };
    case 'noRedundancy':
      return { title: 'The layout has a single point of failure', button: 'View layout', to: '/cluster/layout' };
    case 'noMajority':
      return show('The voters have no majority');
    case 'keyMissing':
      return show(`${nodeName} lacks a master key`);
    case 'resourceLow':
      return show(`${nodeName} is near its limit of ${path}`);
    case 'resourceExhausted':
      return show(`${nodeName} has reached its limit of ${path}`);
    case 'linkDown':
      return show(`The link from ${subject} is down`);
    case 'unknown':
      return show(`${subject}: health unknown`);
    case 'clock':
      return show('Node clocks are out of sync');
    case 'jobFailing':
      return show(`A background job is failing on ${nodeName}`);
    case 'drivesWait':
      return {
        title: `New drives of ${subject} are waiting to join`,
        button: mayChange ? 'Review and add' : 'View',
        to: '/cluster/layout?waiting',
      };
    case 'codeChanging':
      return { title: 'The erasure code is changing', button: 'View', to: '/cluster/layout' };
    case 'codeChangePaused':
      return { title: 'The change of the erasure code is paused', button: 'View', to: '/cluster/layout' };
    case 'codeChangeStuck':
      return { title: 'The change of the erasure code cannot continue', button: 'View', to: '/cluster/layout' };
    default:
      return show(subject);
  }
}

/** Finds the weaknesses of the setup. The server gives no advice on them, because a trial has them on purpose. */
export function setupAdvice({ drivesOnOneDevice, parityShards, advice }: Verdict): Advice[] {
  if (drivesOnOneDevice !== undefined) {
    const message = 'They would fail together, so they count as one drive. Give each drive its own disk.';
    return [{ code: 'diskShared', subject: `${drivesOnOneDevice} drives share one disk`, message, urgency: 'warn' }];
  }

  if (parityShards > 0 || advice.some(a => a.code === 'noRedundancy')) return [];
  const message = 'Each object has only one copy, so one lost drive loses data. Add drives.';
  return [{ code: 'noRedundancy', subject: 'Layout', message, urgency: 'warn' }];
}

/** Separates the advised command from the message that ends with it, so that the command can be copied. */
export function splitCommand({ message, remedy }: Advice): { text: string; command?: string } {
  if (remedy?.commandLine === undefined) return { text: message };
  const text = message.endsWith(remedy.commandLine) ? message.slice(0, -remedy.commandLine.length) : message;
  return { text: text.trimEnd(), command: remedy.commandLine };
}

export function quotaAdvice(bucket: BucketReport): Advice[] {
  const share = fullness(bucket);
  if (share === null) return [];
  const message = `The bucket uses ${bytesOf(bucket.usage!.size, bucket.quota!)}. Writes that exceed the quota are rejected.`;
  return [{ code: 'quota', subject: bucket.name, message, urgency: share >= 1 ? 'bad' : 'warn' }];
}
