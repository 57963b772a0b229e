// @vitest-environment jsdom
import { afterEach, expect, it, vi } from 'vitest';
import { readFilter } from './filter';
import { search, type Found } from './search';

afterEach(() => void vi.unstubAllGlobals());

/** Searches a bucket whose listing has this many matches, and whose inventory gives this response. */
async function run(inventory: Response, listed: number): Promise<Found | undefined> {
  const listing = `<ListBucketResult>${'<Contents><Key>a</Key><Size>1</Size></Contents>'.repeat(listed)}</ListBucketResult>`;
  vi.stubGlobal('fetch', async (url: string) => (url.endsWith('/query') ? inventory : new Response(listing)));
  const filter = readFilter(new URLSearchParams('find=a'));
  let last: Found | undefined;
  for await (last of search({ bucket: 'b', prefix: '', filter }, new AbortController().signal));
  return last;
}

it.each([
  [404, { error: 'No inventory.' }, null],
  [501, { code: 'NotImplemented' }, null],
  [409, { error: 'Still backfilling.' }, 'Still backfilling.'],
])('lists the objects after status %i from the inventory', async (status, body, inventoryProblem) => {
  expect(await run(Response.json(body, { status }), 2)).toMatchObject({ source: 'listing', seen: 2, isWhole: true, inventoryProblem });
});

it.each([
  [500, true],
  [501, false],
])('reports whether it shows all of %i matches', async (length, isWhole) => {
  const rows = Array.from({ length }, () => ({ key: 'a', size: 1, last_modified_date: '2026-01-01T00:00:00Z' }));
  const queried = await run(Response.json({ result_json: JSON.stringify(rows), has_more: false }), 0);
  const scanned = await run(Response.json({ error: '' }, { status: 404 }), length);
  for (const found of [queried, scanned]) expect([found?.hits.length, found?.isWhole]).toEqual([500, isWhole]);
});
