import type { S3Object } from '../../api/s3';
import { literal } from '../../sql';

/** The conditions of a search, by their names in the URL. `find` is a part of the name, and the sizes are in MB. */
export const FilterFields = ['find', 'extension', 'tag', 'over', 'under', 'since', 'until'] as const;

/** An object must meet every condition that is not empty. */
export type Filter = Record<(typeof FilterFields)[number], string>;

export type Hit = Pick<S3Object, 'key' | 'size' | 'changed'>;

export function readFilter(values: URLSearchParams): Filter {
  const filter = Object.fromEntries(FilterFields.map(name => [name, values.get(name) ?? ''])) as Filter;
  return values.get('by') === 'tag' ? { ...filter, find: '', tag: filter.find } : filter;
}

export const isBlank = (filter: Filter) => FilterFields.every(name => filter[name] === '');

/** One condition in two forms that must agree: for the inventory, and for an entry of a listing. */
interface Condition {
  sql: string;
  test: (object: Hit) => boolean;
}

/** Returns all conditions except the tag, which a listing lacks. Throws if a size or a date is invalid. */
export function conditionsOf({ find, extension, over, under, since, until }: Filter, prefix: string): Condition[] {
  const all: Condition[] = [];
  if (find !== '') {
    all.push({
      sql: `contains(lower(${prefix === '' ? 'key' : `substr(key, ${[...prefix].length + 1})`}), lower(${literal(find)}))`,
      test: ({ key }) => key.slice(prefix.length).toLowerCase().includes(find.toLowerCase()),
    });
  }

  if (extension !== '') {
    const ending = `.${extension.trim().replace(/^\*?\./, '').toLowerCase()}`;
    all.push({ sql: `ends_with(lower(key), ${literal(ending)})`, test: ({ key }) => key.toLowerCase().endsWith(ending) });
  }

  if (over !== '') all.push({ sql: `size > ${toBytes(over)}`, test: ({ size }) => size > toBytes(over) });
  if (under !== '') all.push({ sql: `size < ${toBytes(under)}`, test: ({ size }) => size < toBytes(under) });
  if (since !== '') {
    const start = midnight(since, 0);
    all.push({ sql: `last_modified_date >= '${start.toISOString()}'`, test: ({ changed }) => new Date(changed) >= start });
  }

  if (until !== '') {
    const end = midnight(until, 1);
    all.push({ sql: `last_modified_date < '${end.toISOString()}'`, test: ({ changed }) => new Date(changed) < end });
  }

  return all;
}

/** `wanted` is "key" or "key=value". */
export const hasTag = (tags: [string, string][], wanted: string) =>
  tags.some(([key, value]) => wanted === key || wanted === `${key}=${value}`);

/** A tag's key and value can both contain "=", so each "=" is a possible separator. */
function tagSql(wanted: string): string {
  const hasKey = `map_contains(object_tags, ${literal(wanted)})`;
  const pairs = [...wanted.matchAll(/=/g)].map(
    ({ index }) => `object_tags[${literal(wanted.slice(0, index))}] = ${literal(wanted.slice(index + 1))}`,
  );
  return pairs.length === 0 ? hasKey : `(${[...pairs, hasKey].join(' OR ')})`;
}

/** Returns a statement that finds the matching current objects in the bucket's inventory. */
export function inventorySql(bucket: string, prefix: string, filter: Filter): string {
  const conditions = ['is_latest AND NOT is_delete_marker', ...conditionsOf(filter, prefix).map(condition => condition.sql)];
  if (filter.tag !== '') conditions.push(tagSql(filter.tag));
  return [
    'SELECT key, size, last_modified_date',
    `FROM bucket_inventory(${literal(bucket)}${prefix === '' ? '' : `, ${literal(prefix)}`})`,
    `WHERE ${conditions.join('\n  AND ')}`,
    'ORDER BY key',
  ].join('\n');
}

function toBytes(megabytes: string): number {
  const size = Math.round(Number(megabytes) * 1e6);
  if (!Number.isSafeInteger(size) || size < 0) throw new Error(`“${megabytes}” is not a size. Enter a number of megabytes.`);
  return size;
}

/** Days begin in the browser's time zone, in which the console also shows times. */
function midnight(day: string, daysLater: number): Date {
  const date = new Date(`${day}T00:00`);
  if (date.getDate() !== Number(day.slice(8))) throw new Error(`“${day}” is not a date. Enter one such as 2026-01-31.`);
  date.setDate(date.getDate() + daysLater);
  return date;
}
