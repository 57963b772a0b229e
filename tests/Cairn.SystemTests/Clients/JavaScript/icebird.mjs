// iceberg-js finds a table through the catalog, and icebird reads it with its own code for Avro and Parquet.

import assert from 'node:assert/strict';
import { GetObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { IcebergRestCatalog } from 'iceberg-js';
import { icebergRead } from 'icebird';
import { accessKey, address, followChanges, key, secretKey } from './tables.mjs';

const catalog = new IcebergRestCatalog({ baseUrl: `${address}/iceberg`, auth: { type: 'bearer', token: key }, fetch });
const realFetch = fetch;
let store;

// icebird turns each s3 address into one of Amazon, and signs nothing. This sends all of its requests to the store instead.
globalThis.fetch = async (url, options) => {
  const { hostname, pathname } = new URL(url);
  const range = new Headers(options?.headers).get('range') ?? undefined;
  const { Body } = await store.send(new GetObjectCommand({ Bucket: hostname.split('.')[0], Key: pathname.slice(1), Range: range }));
  return new Response(await Body.transformToByteArray(), { status: range ? 206 : 200 });
};

await followChanges(async (column) => {
  const { identifiers } = await catalog.listTables({ namespace: ['default'] });
  assert.deepEqual(identifiers, [{ namespace: ['default'], name: 't' }]);
  const { metadata } = await catalog.loadTableResult(identifiers[0]);
  const response = await realFetch(`${address}/iceberg/v1/config`, { headers: { authorization: `Bearer ${key}` } });
  const { defaults: config } = await response.json();
  assert.match(config['s3.endpoint'], /^http:\/\/127\.0\.0\.1:/);
  store ??= new S3Client({
    endpoint: config['s3.endpoint'],
    forcePathStyle: true,
    region: 'us-east-1',
    credentials: { accessKeyId: accessKey, secretAccessKey: secretKey },
  });
  const rows = await icebergRead({ tableUrl: metadata.location, metadata });
  return [rows.length, rows.reduce((sum, row) => sum + row[column], 0)];
});
store.destroy();
