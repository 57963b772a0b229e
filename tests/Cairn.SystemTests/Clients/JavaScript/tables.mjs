// What the readers of Iceberg tables share: arguments, Cairn's own API, and the life of a table that each reader has to follow.
//
// usage: node <reader>.mjs <REST address of tables> <API key> <access key> <secret key>

import assert from 'node:assert/strict';

export const [address, key, accessKey, secretKey] = process.argv.slice(2);

// A reader may replace the global function.
const { fetch } = globalThis;

export async function post(path, body = {}) {
  const answer = await fetch(`${address}/v1/${path}`, { method: 'POST', headers: { 'X-API-Key': key }, body: JSON.stringify(body) });
  const text = await answer.text();
  assert.equal(answer.status, 200, `${path}: ${text}`);
  return JSON.parse(text);
}

export const ask = async (sql) => Object.values(JSON.parse((await post('query', { sql })).result_json)[0]).map(Number);

export const compact = async () => Number((await post('tables/t/compact')).message.match(/\d+/)[0]);

// Makes one file of 100 rows for each of two days.
export async function addRows(first, column) {
  const records = Array.from({ length: 200 }, (_, index) => ({
    timestamp: `2024-01-1${index % 2}T12:00:00Z`,
    payload: { n: first + index, [column]: (first + index) / 4, city: index % 3 ? 'Oslo' : 'Zürich' },
  }));
  await post('data/batch', { table: 't', records });
  await post('tables/t/fold');
}

// The reader takes the name of a column of the table t, and gives the number of rows and the sum of that column.
export async function followChanges(read) {
  async function expect(step, column, rows) {
    const ours = await ask(`SELECT count(*), sum(${column}) FROM t`);
    assert.equal(ours[0], rows, step);
    assert.deepEqual(await read(column), ours, step);
    console.log(`${step}: ${ours[0]} rows, sum ${ours[1]}`);
  }

  await addRows(0, 'price');
  await expect('fold', 'price', 200);
  await post('query', { sql: 'DELETE FROM t WHERE n % 10 = 3' });
  await expect('delete', 'price', 180);
  await post('query', { sql: 'UPDATE t SET price = price + 1000 WHERE n < 50' });
  await expect('update', 'price', 180);
  await post('tables/t/schema', { changes: [{ action: 'rename', column: 'price', new_name: 'cost' }] });
  await expect('rename', 'cost', 180);
  for (let round = 1; round <= 7; round++) {
    await addRows(round * 200, 'cost');
  }

  await expect('more folds', 'cost', 1580);
  assert.equal(await compact(), 18);
  await expect('compaction', 'cost', 1580);
}
