// Figures and times as the console writes them. The locale is English; times are in the zone of the browser.

const Units = ['B', 'kB', 'MB', 'GB', 'TB', 'PB', 'EB'];

/** Making a formatter costs far more than using it, and a list that scrolls formats hundreds of values a second. */
function cached<O, F>(make: (options: O) => F): (options: O) => F {
  const made: Record<string, F> = {};
  return options => (made[JSON.stringify(options)] ??= make(options));
}

const numbers = cached((options: Intl.NumberFormatOptions) => new Intl.NumberFormat('en-US', options));
const dates = cached((options: Intl.DateTimeFormatOptions) => new Intl.DateTimeFormat('en-GB', options));

/** 1,204,318 */
export function count(n: number): string {
  return Math.round(n).toLocaleString('en-US');
}

/** 1.2M, where there is no room for every digit. */
export function about(n: number): string {
  return n < 10_000 ? count(n) : n.toLocaleString('en-US', { notation: 'compact', maximumFractionDigits: 1 });
}

/** "1 object", "1,204 objects"; give the plural where it is not the word with an s. */
export function counted(n: number, one: string, many = `${one}s`): string {
  return `${count(n)} ${Math.round(n) === 1 ? one : many}`;
}

function unitOf(n: number): number {
  let unit = 0;
  // 999.6 kB would be written as 1000 kB.
  while (unit < Units.length - 1 && Math.abs(n) / 1000 ** unit >= 999.5) unit++;
  return unit;
}

function inUnit(n: number, unit: number): string {
  const value = n / 1000 ** unit;
  const isSmall = unit > 0 && n !== 0 && Math.abs(value) < 9.95;
  return numbers({
    minimumFractionDigits: isSmall ? 1 : 0,
    maximumFractionDigits: unit === 0 || Math.abs(value) >= 99.95 ? 0 : 1,
  }).format(value);
}

/** 4.8 MB: powers of ten, a space before the unit. */
export function bytes(n: number): string {
  const unit = unitOf(n);
  return `${inUnit(n, unit)} ${Units[unit]}`;
}

/** 5.8 of 9 TB: both in the unit of the second. */
export function bytesOf(part: number, whole: number): string {
  const unit = unitOf(whole);
  return part > 0 && part / 1000 ** unit < 0.05
    ? `${bytes(part)} of ${bytes(whole)}`
    : `${inUnit(part, unit)} of ${bytes(whole)}`;
}

/** 56 %, of a share from 0 to 1. Neither 0 nor 100 is said before it is true. */
export function percent(share: number): string {
  const rounded = Math.round(share * 100);
  if (rounded === 0 && share > 0) return 'below 1 %';
  if (rounded === 100 && share < 1) return '99 %';
  return `${rounded} %`;
}

/** "about 31 hours" */
export function duration(seconds: number): string {
  const steps: [number, string, number][] = [
    [60, 'second', 1],
    [3600, 'minute', 60],
    [48 * 3600, 'hour', 3600],
    [Infinity, 'day', 86400],
  ];
  const [, name, size] = steps.find(([below]) => seconds < below * 0.995)!;
  const n = Math.max(1, Math.round(seconds / size));
  return `about ${counted(n, name)}`;
}

const sameDay = (a: Date, b: Date) => a.toDateString() === b.toDateString();
const clock = (d: Date) => dates({ hour: '2-digit', minute: '2-digit' }).format(d);
const dayAndMonth = (d: Date, now: Date, month: 'short' | 'long') =>
  dates({ day: 'numeric', month, ...(d.getFullYear() === now.getFullYear() ? {} : { year: 'numeric' }) }).format(d);

/** "16:40" today, else "22 Dec, 09:41", with the year where it is another one. */
export function time(when: string | Date, now = new Date()): string {
  const d = new Date(when);
  if (Number.isNaN(d.getTime())) return '';
  return sameDay(d, now) ? clock(d) : `${dayAndMonth(d, now, 'short')}, ${clock(d)}`;
}

/** "14 March 2025" */
export function day(when: string | Date, now = new Date()): string {
  const d = new Date(when);
  return Number.isNaN(d.getTime()) ? '' : dayAndMonth(d, now, 'long');
}

/** "at 16:40", "tomorrow at 02:10" or "on 24 December": where work that goes on will be done. */
export function end(seconds: number, now = new Date()): string {
  const d = new Date(now.getTime() + seconds * 1000);
  if (sameDay(d, now)) return `at ${clock(d)}`;
  if (sameDay(d, new Date(now.getTime() + 86_400_000))) return `tomorrow at ${clock(d)}`;
  return `on ${day(d, now)}`;
}

/** The exact time in UTC, for a title. */
export function utc(when: string | Date): string {
  const d = new Date(when);
  return Number.isNaN(d.getTime())
    ? ''
    : `${d
        .toISOString()
        .replace('T', ' ')
        .replace(/\.\d+Z$/, '')} UTC`;
}

/** "node3", "node3 and node4", "node3, node4 and 2 more" */
export function names(list: string[], most = 3): string {
  if (list.length <= 1) return list[0] ?? '';
  if (list.length <= most) return `${list.slice(0, -1).join(', ')} and ${list.at(-1)}`;
  return `${list.slice(0, most - 1).join(', ')} and ${list.length - most + 1} more`;
}
