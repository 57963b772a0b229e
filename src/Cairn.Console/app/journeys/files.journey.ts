import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { asConsole, findings, openBrowser, openPage, picture, signIn } from './browser.ts';
import { freePort, password, program, Store, user } from './nodes.ts';

let store: Store;
let browser: Browser;
let address: string;
let tablesAddress: string;

beforeAll(async () => {
  tablesAddress = `127.0.0.1:${await freePort()}`;
  const settings = { CAIRN_TABLES_ADDRESS: tablesAddress, CAIRN_TABLES_GRPC_ADDRESS: 'off', CAIRN_TABLES_METRICS_ADDRESS: 'off' };
  [store, browser] = await Promise.all([Store.start(1, 1, () => ({ CAIRN_TABLES: 'on', ...settings })), openBrowser()]);
  address = store.nodes[0]!.console;
});

afterAll(() => Promise.all([browser?.close(), store?.end()]));

async function open(path: string, name = user) {
  const { page, faults } = await openPage(browser);
  page.setDefaultTimeout(60_000);
  await signIn(page, address + path, name);
  return { page, faults };
}

const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();

async function send(page: Page, method: string, path: string, data: string | object = '', headers = {}): Promise<Buffer> {
  const response = await page.request.fetch(address + path, { method, data, headers: { ...asConsole.headers, ...headers } });
  expect(response.ok(), await response.text()).toBe(true);
  return response.body();
}

const put = (page: Page, path: string, data: string | Buffer = '', headers = {}) =>
  send(page, 'PUT', `/s3/${path.split('/').map(encodeURIComponent).join('/')}`, data, headers);

/** Creates a user who may list and read one folder, and has no permission on tables. */
async function addReader(page: Page, name: string, bucket: string, prefix: string): Promise<void> {
  const Statement = [
    { Effect: 'Allow', Action: 's3:List*', Resource: `arn:aws:s3:::${bucket}`, Condition: { StringLike: { 's3:prefix': `${prefix}*` } } },
    { Effect: 'Allow', Action: 's3:GetObject*', Resource: `arn:aws:s3:::${bucket}/${prefix}*` },
  ];
  await send(page, 'PUT', `/cairn/admin/v1/policies?name=${name}`, { Version: '2012-10-17', Statement });
  await send(page, 'POST', '/cairn/admin/v1/users', { name, accessKey: name, secretKey: password });
  await send(page, 'POST', '/cairn/admin/v1/users/policies', { name, policies: [name] });
}

/** Drags a real file onto the editor. */
async function drop(page: Page, name: string, content: string): Promise<void> {
  const file = join(store.folder, name);
  writeFileSync(file, content);
  const box = (await page.getByRole('textbox', { name: 'Statement' }).boundingBox())!;
  const session = await page.context().newCDPSession(page);
  const drag = { x: box.x + 20, y: box.y + 10, data: { items: [], files: [file], dragOperationsMask: 1 } };
  for (const type of ['dragEnter', 'dragOver', 'drop'] as const) await session.send('Input.dispatchDragEvent', { type, ...drag });
}

it('creates a table from a dropped file, after a preview and a correction', async () => {
  const { page, faults } = await open('/tables');
  await page.getByText('There are no tables yet.').waitFor();
  await picture(page, 'import-none');
  await drop(page, 'Umsätze 2026.csv', 'City;Zip;Sold;Price\nKöln;50667;01/02/2026;12,50\n<b>Bonn</b>;53111;03/02/2026;7,25\n');
  await page.getByRole('alert').getByText('dmy or mdy').waitFor();
  expect(await page.locator('.cm-content').innerText()).not.toContain('Köln');
  await picture(page, 'import-ambiguous');
  await page.getByLabel('Dates').fill('dmy');
  await click(page, 'Update preview');
  await page.getByRole('cell', { name: '2026-02-01' }).waitFor();
  expect(await page.getByLabel('Type of sold').inputValue()).toBe('date');

  await page.getByLabel('Type of city').selectOption('long');
  await page.getByRole('alert').getByText('Köln').waitFor();
  await page.getByLabel('Type of city').selectOption('string');
  await page.getByText('2 rows in').waitFor();
  await page.getByLabel('Type of zip').selectOption('string');
  await page.getByText('2 rows in').waitFor();
  expect(await findings(page)).toEqual([]);
  await picture(page, 'import-preview');

  await click(page, 'Create table');
  await page.getByText('Created umsatze_2026 with 2 rows.').waitFor();
  await page.getByRole('row', { name: '<b>Bonn</b> 53111 2026-02-03 7.25' }).waitFor();
  await page.getByRole('button', { name: 'zip string' }).waitFor();
  await picture(page, 'import-done');

  const network = await page.context().newCDPSession(page);
  await network.send('Network.enable');
  await network.send('Network.emulateNetworkConditions', { offline: false, latency: 0, downloadThroughput: -1, uploadThroughput: 50_000 });
  await drop(page, 'large.csv', `n\n${'1234567\n'.repeat(250_000)}`);
  await page.locator('[role=progressbar][aria-valuenow]:not([aria-valuenow="0"])').waitFor();
  await page.getByLabel('Table name').fill('Umsatze_2026');
  await page.getByText('A table with this name already exists.').waitFor();
  await picture(page, 'import-progress');
  await Promise.all([page.waitForEvent('requestfailed'), click(page, 'Cancel')]);
  expect(faults).toEqual([]);
});

it('imports Parquet from the file chooser on a phone, and explains a file that has changed', async () => {
  const { page, faults } = await open('/tables');
  await page.setViewportSize({ width: 390, height: 800 });
  await page.emulateMedia({ colorScheme: 'dark' });
  const sql = 'SELECT 9007199254740993 AS n, NULL::DATE AS due';
  const buffer = await send(page, 'POST', '/cairn/admin/v1/tables/query', { sql, format: 'parquet' });
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), click(page, 'Import file')]);
  await chooser.setFiles({ name: 'order.parquet', mimeType: '', buffer });
  await page.getByRole('cell', { name: '9007199254740993' }).waitFor();
  await picture(page, 'import-phone');
  await click(page, 'Create table');
  await page.getByRole('gridcell', { name: '9,007,199,254,740,993' }).waitFor();

  await drop(page, 'moved.json', '[{"a": 1}]');
  await page.getByText('1 row in').waitFor();
  rmSync(join(store.folder, 'moved.json'));
  await click(page, 'Create table');
  await page.getByText('The file was changed or removed').waitFor();
  expect(faults).toEqual([]);
});

it('exports all rows with exact numbers, and keeps formulas as text', async () => {
  const sql = `SELECT 9007199254740993 + range AS n, -1.00000000000000000001 AS d, '=1+1' AS "@a", ' =2' AS b, 'x' || chr(9) || '=3' AS c
    FROM range(600) ORDER BY n`;
  const { page, faults } = await open(`/tables?${new URLSearchParams({ query: sql, view: 'rows' })}`);
  await click(page, 'Run');
  const download = async (name: string) => {
    await click(page, 'Download');
    const [file] = await Promise.all([page.waitForEvent('download'), page.getByRole('menuitem', { name }).click()]);
    return readFileSync(await file.path(), 'utf8');
  };

  const json = await download('JSON');
  expect(JSON.parse(json)).toHaveLength(600);
  expect(json).toContain('{"n":9007199254740993,"d":-1.00000000000000000001,"@a":"=1+1",');
  const csv = await download('CSV');
  expect(csv.split('\n', 2)).toEqual(["n,d,'@a,b,c", `9007199254740993,-1.00000000000000000001,'=1+1,' =2,"x\t=3"`]);
  const env = { ...process.env, TABLES_ENDPOINT: `http://${tablesAddress}`, AWS_ACCESS_KEY_ID: user, AWS_SECRET_ACCESS_KEY: password };
  expect(execFileSync(program, ['sql', sql, '--format', 'csv'], { env, encoding: 'utf8' })).toBe(csv);
  expect(faults).toEqual([]);
});

it('queries exactly the chosen object, with S3 permissions alone', async () => {
  const root = (await open('/buckets')).page;
  const parquet = await send(root, 'POST', '/cairn/admin/v1/tables/query', { sql: "SELECT 'Graz' AS city", format: 'parquet' });
  const objects = [
    ["it's; -- 100%20 ü#.CSV", 'city,n\nOslo,1\n', 'Oslo'],
    ['*.csv', 'city,n\nBern,2\n', 'Bern'],
    ['a [1]?.jsonl.gz', gzipSync('{"city":"Riga"}\n'), 'Riga'],
    ["b\\'\r\n$1.parquet", parquet, 'Graz'],
    ['export', 'city,n\nLyon,3\n', 'Lyon'],
  ] as const;
  await put(root, 'lake');
  await put(root, 'lake/open/other.csv', 'city,n\nRome,4\n');
  for (const [name, content] of objects) await put(root, `lake/open/${name}`, content, { 'Content-Type': 'text/csv' });
  await addReader(root, 'analyst', 'lake', 'open/');

  const { page, faults } = await open('/buckets/lake/open/', 'analyst');
  await page.getByRole('row', { name: 'other.csv' }).locator('[popovertarget]').click();
  await page.getByRole('menuitem', { name: 'Query' }).click();
  await page.getByRole('gridcell', { name: 'Rome' }).waitFor();
  for (const [name, , city] of objects) {
    await page.goto(`${address}/buckets/lake/open/?key=${encodeURIComponent(`open/${name}`)}`);
    await click(page, 'Query');
    await page.getByRole('gridcell', { name: city }).waitFor();
    await page.getByRole('heading', { name: '1 row' }).waitFor();
  }

  await picture(page, 'query-object');
  await page.reload();
  await page.getByText('There are no tables that you may read.').waitFor();
  expect(faults).toEqual([]);
});

it('finds the same large PDFs tagged legal with and without an inventory', async () => {
  const { page, faults } = await open('/buckets');
  const large = Buffer.alloc(20_000);
  const legal = { 'x-amz-tagging': 'legal=yes' };
  await put(page, 'papers');
  await send(page, 'PUT', '/s3/papers?versioning', '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>');
  for (const key of ["2026/o'brien.PDF", '2025/lease.pdf', 'a.pdf.bak', 'deleted.pdf', 'shrunk.pdf']) {
    await put(page, `papers/${key}`, large, legal);
  }

  await put(page, 'papers/shrunk.pdf', 'small', legal);
  await put(page, 'papers/untagged.pdf', large);
  await send(page, 'DELETE', '/s3/papers/deleted.pdf');
  const hits = (on: Page) => on.getByRole('complementary').getByRole('link', { name: /\./ }).allInnerTexts();

  await page.goto(`${address}/buckets/papers/?find=`);
  await page.getByLabel('File extension').fill('pdf');
  await page.getByLabel('Larger than (MB)').fill('0.01');
  await page.getByLabel('Has tag').fill('legal');
  await page.getByLabel('Modified from').fill('2020-01-01');
  await click(page, 'Search');
  await page.getByText('2 matches in all 5 objects').waitFor();
  expect(await hits(page)).toEqual(['2025/lease.pdf', "2026/o'brien.PDF"]);
  await picture(page, 'search-listing');

  await page.getByRole('link', { name: 'inventory' }).click();
  await page.getByRole('switch', { name: 'Keep an inventory' }).click();
  await page.getByRole('button', { name: 'Query inventory' }).waitFor();
  await page.getByLabel('Days to keep journal records').fill('30');
  await click(page, 'Save retention');
  await page.getByText('The retention of the journal is saved.').waitFor();
  expect(await findings(page)).toEqual([]);
  await picture(page, 'inventory-setting');

  await page.goBack();
  await page.getByText('2 matches in the inventory').waitFor();
  expect(await hits(page)).toEqual(['2025/lease.pdf', "2026/o'brien.PDF"]);
  await picture(page, 'search-inventory');
  await click(page, 'Open as SQL');
  await page.getByRole('gridcell', { name: '2025/lease.pdf' }).waitFor();
  await picture(page, 'search-sql');

  await addReader(page, 'clerk', 'papers', '2026/');
  const clerk = (await open("/buckets/papers/2026/?find=O'B&tag=legal%3Dyes", 'clerk')).page;
  await clerk.getByText('1 match in the inventory').waitFor();
  expect(await hits(clerk)).toEqual(["o'brien.PDF"]);

  await page.goto(`${address}/buckets/papers/_settings?part=inventory`);
  expect(await page.getByLabel('Days to keep journal records').inputValue()).toBe('30');
  await click(page, 'Query journal');
  await page.getByRole('columnheader', { name: 'record_type' }).waitFor();
  await page.goBack();
  await page.getByRole('switch', { name: 'Keep an inventory' }).click();
  await click(page, 'Delete both tables');
  await page.getByRole('switch', { name: 'Keep an inventory', checked: false }).waitFor();
  await click(clerk, 'Search');
  await clerk.getByText('1 match in all 1 object').waitFor();
  expect(faults).toEqual([]);
});
