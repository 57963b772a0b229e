/** A place on the rail. */
export interface Stop {
  /** Of an entry of the folder; empty for its beginning. */
  name: string;
  label: string;
}

const MostStops = 20;
const LabelLength = 7;
const Months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
const Dated = /^\D*((?:19|20)\d\d)-?(0[1-9]|1[0-2])-?(0[1-9]|[12]\d|3[01])/;

/** Evenly spread places of a folder, from keys that divide it. Keys in one subfolder are one place. */
export function stopsOf(prefix: string, keys: string[]): Stop[] {
  const all = [...new Set(keys.map(key => /^[^/]*\/?/.exec(key.slice(prefix.length))![0]))].slice(1);
  const names = all.filter((_, i) => (i + 1) % Math.ceil(all.length / MostStops) === 0);
  if (names.length === 0) return [];
  const labels = datesOf(names) ?? differencesOf(names);
  return [{ name: '', label: 'Start' }, ...names.map((name, i) => ({ name, label: labels[i]! }))];
}

/** Listings begin after a name, so this is one just before the stop. */
export const before = (stop: Stop) => [...stop.name].slice(0, -1).join('');

function datesOf(names: string[]): string[] | null {
  const dates = names.map(name => Dated.exec(name));
  if (dates.includes(null)) return null;
  const isOneYear = dates.every(d => d![1] === dates[0]![1]);
  const labels = dates.map(d => (isOneYear ? `${Number(d![3])} ${Months[Number(d![2]) - 1]}` : `${d![1]}-${d![2]}`));
  return new Set(labels).size > names.length / 2 ? labels : null;
}

/** The first characters in which the names differ. */
function differencesOf(names: string[]): string[] {
  const letters = names.map(name => [...name]);
  const first = letters[0]!;
  const differs = first.findIndex((letter, i) => letters.some(other => other[i] !== letter));
  const from = Math.max(0, Math.min(differs, first.length - LabelLength));
  return letters.map(name => name.slice(from, from + LabelLength).join(''));
}
