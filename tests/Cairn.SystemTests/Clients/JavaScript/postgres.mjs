// Uses node-postgres on the tables of PostgresClientTests. The PG* variables name the server.
// This driver declares no parameter types, so the server must infer all of them.
import assert from 'node:assert/strict';
import pg from 'pg';

const client = new pg.Client();
await client.connect();
const check = async (sql, values, rows) => assert.deepEqual((await client.query(sql, values)).rows, rows);

await check('SELECT tablename FROM pg_catalog.pg_tables ORDER BY 1', [], [{ tablename: 'all_types' }, { tablename: 'orders' }]);
await check('SELECT table_name FROM information_schema.tables WHERE table_schema = $1', ['sales'], [{ table_name: 'orders' }]);

const moment = new Date(2024, 1, 29, 1, 2, 3, 456);
const row = {
  b: true, i: -1, l: '9223372036854775807', f: 0.1, d: 0.1 + 0.2, n: '12345678901234567890123456789.123456789', s: "it's ü",
  dt: new Date(2024, 1, 29), ts: moment, tz: moment, u: 'f81d4fae-7dec-11d0-a765-00a0c91e6bf6', bin: Buffer.from([0, 92, 255]),
};
const [names, values] = [Object.keys(row), Object.values(row)];
const equalities = names.map((name, index) => `${name} = $${index + 1}`);
const inserted = await client.query(`INSERT INTO all_types (${names}) VALUES (${names.map((_, index) => `$${index + 1}`)})`, values);
assert.equal(inserted.rowCount, 1);
await check(`SELECT ${names} FROM all_types WHERE ${equalities.join(' AND ')}`, values, [row]);
assert.equal((await client.query(`UPDATE all_types SET ${equalities} WHERE b`, values)).rowCount, 1);
await check(`SELECT ${names} FROM all_types LIMIT $1`, [5], [row]);
await check('SELECT count(*) FROM all_types WHERE i = ANY($1)', [[-1, 2]], [{ count: '1' }]);
await check('SELECT $1 AS a, i + $2 AS b FROM all_types WHERE ts = $3', ['x', 2, moment], [{ a: 'x', b: 1 }]);
await assert.rejects(client.query('SELECT * FROM missing WHERE a = $1', [1]), { code: '42P01' });
await client.end();
console.log('ok');
