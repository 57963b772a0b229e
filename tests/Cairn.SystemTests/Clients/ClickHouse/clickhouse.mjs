// ClickHouse finds a table through the catalog, reads it, and inserts into it while Cairn folds, compacts and queries.
//
// It takes the S3 address of the store after the arguments of tables.mjs.

import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';
import { Session } from 'chdb';
import { accessKey, addRows, address, ask, compact, followChanges, key, secretKey } from '../JavaScript/tables.mjs';

const session = new Session();
const run = async (sql) => (await session.queryAsync(sql, { format: 'CSV' })).text().trim();
const read = async (column) => (await run(`SELECT count(), sum(${column}) FROM lake.\`default.t\``)).split(',').map(Number);

await run('SET allow_database_iceberg = 1, allow_insert_into_iceberg = 1');
await run(`
  CREATE DATABASE lake ENGINE = DataLakeCatalog('${address}/iceberg', '${accessKey}', '${secretKey}')
  SETTINGS catalog_type = 'rest', warehouse = 'cairn', auth_header = 'Authorization: Bearer ${key}',
    storage_endpoint = '${process.argv[6]}cairn-tables', vended_credentials = 0`);
await followChanges(read);
assert.equal(await run('SHOW TABLES FROM lake'), '"default.t"');

let [acknowledged] = await ask('SELECT count(*) FROM t');
let [inserts, compactions, queries, isOver] = [0, 0, 0, false];

async function insert() {
  await run(`
    INSERT INTO lake.\`default.t\` (id, timestamp, n, cost, city)
    SELECT concat('ch-${inserts}-', number), '2024-01-10 13:00:00', number, 0.25, 'Amsterdam' FROM numbers(10)`);
  acknowledged += 10;
  inserts++;
}

// Either of the two may commit first. ClickHouse takes half a minute to repeat a commit that has lost.
async function race() {
  for (let round = 0; round < 3; round++) {
    for (let fold = 0; fold < 7; fold++) {
      await addRows(0, 'cost');
      acknowledged += 200;
    }

    const [replaced] = await Promise.all([compact(), insert().then(insert)]);
    compactions += Math.sign(replaced);
  }

  isOver = true;
}

async function watch() {
  for (let seen = 0; !isOver; queries++) {
    const least = Math.max(acknowledged, seen);
    const [rows, ids] = await ask('SELECT count(*), count(DISTINCT id) FROM t');
    assert.ok(rows >= least && rows === ids, `${rows} rows with ${ids} ids, where at least ${least} are due`);
    seen = rows;
    await setTimeout(20); // Limits the load.
  }
}

await Promise.all([race(), watch()]);
assert.equal(compactions, 3);
const ours = await ask('SELECT count(*), sum(cost) FROM t');
assert.equal(ours[0], acknowledged);
assert.deepEqual(await read('cost'), ours);
assert.deepEqual(await ask("SELECT count(*) FROM t WHERE city = 'Amsterdam' AND timestamp = '2024-01-10 13:00:00'"), [inserts * 10]);
console.log(`${inserts} inserts during ${compactions} compactions and ${queries} queries: ${ours[0]} rows, sum ${ours[1]}`);
session.cleanup();
