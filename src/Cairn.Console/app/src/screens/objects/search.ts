import { ApiError } from '../../api/request';
import { listObjects } from '../../api/s3';
import { tables, TableError } from '../../api/tables';
import { orNull } from '../buckets/bucket';
import { readRows } from '../tables/rows';
import { conditionsOf, hasTag, inventorySql, type Filter, type Hit } from './filter';
import { readTags } from './Tags';

const MaxHits = 500;

export interface Search {
  bucket: string;
  prefix: string;
  filter: Filter;
}

export type Found = { hits: Hit[]; isWhole: boolean } & (
  | { source: 'inventory'; sql: string }
  | { source: 'listing'; seen: number; inventoryProblem: string | null }
);

/** Searches the bucket's inventory, or lists the objects if that fails. Each yielded value replaces the previous one. */
export async function* search(request: Search, signal: AbortSignal): AsyncGenerator<Found> {
  const sql = inventorySql(request.bucket, request.prefix, request.filter);
  try {
    const page = await tables.page({ sql: `${sql}\nLIMIT ${MaxHits + 1}`, limit: MaxHits + 1 }, signal);
    const hits = readRows(page.result_json).map(([key, size, changed]) => ({ key: key!, size: Number(size), changed: changed! }));
    yield { source: 'inventory', sql, hits: hits.slice(0, MaxHits), isWhole: hits.length <= MaxHits && !page.has_more };
  } catch (e) {
    if (!(e instanceof ApiError)) throw e;
    // It is not worth a message if the bucket has no inventory, or if the node offers this user no SQL.
    const isProblem = e instanceof TableError && e.status !== 404;
    yield* scan(request, isProblem ? e.message : null, signal);
  }
}

async function* scan({ bucket, prefix, filter }: Search, inventoryProblem: string | null, signal: AbortSignal): AsyncGenerator<Found> {
  const conditions = conditionsOf(filter, prefix);
  const hits: Hit[] = [];
  let seen = 0;
  const found = (isWhole: boolean): Found => ({ source: 'listing', hits: [...hits], seen, isWhole, inventoryProblem });
  let from: string | null = null;
  do {
    const page = await listObjects(bucket, { prefix, from, isFlat: true }, signal);
    for (const object of page.objects) {
      if (hits.length === MaxHits) {
        yield found(false);
        return;
      }

      seen++;
      if (!conditions.every(condition => condition.test(object))) continue;
      if (filter.tag === '') {
        hits.push(object);
        continue;
      }

      const tags = await orNull(readTags(bucket, object.key, null, signal), 'NoSuchKey');
      if (hasTag(tags ?? [], filter.tag)) hits.push(object);
      yield found(false);
    }

    from = page.next;
    yield found(from === null);
  } while (from !== null);
}
