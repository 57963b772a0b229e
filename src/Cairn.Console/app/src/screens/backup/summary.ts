import type { Backup } from '../../api/types';
import { counted, duration } from '../../format';

const Titles: Record<Backup['state'], string> = {
  off: 'No backup is scheduled',
  pending: 'The first backup has not finished yet',
  ok: 'The backup is up to date',
  overdue: 'The backup is overdue',
  failing: 'The backup is failing',
};

/** The heading of the page, and the sentence below it. */
export function summary({ state, ageSeconds, schedule }: Backup): [string, string] {
  if (state === 'off') return [Titles.off, 'Parity protects against failed drives, but not against mistakes or the loss of the whole store.'];
  if (ageSeconds == null) return [Titles[state], schedule == null ? '' : 'No run to this target has succeeded so far.'];
  return [Titles[state], `The latest successful run began ${duration(ageSeconds)} ago.`];
}

/** A configured interval, without rounding: "90 minutes". */
export function interval(seconds: number): string {
  const units = Object.entries({ day: 86_400, hour: 3600, minute: 60 });
  const [name, size] = units.find(([, size]) => seconds % size === 0) ?? ['second', 1];
  return counted(seconds / size, name);
}
