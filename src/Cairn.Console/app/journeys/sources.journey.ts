import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { findings, openBrowser, openPage, picture, signIn } from './browser.ts';
import { freePort, password, program, Store, user } from './nodes.ts';

let store: Store;
let browser: Browser;
let kafka: ChildProcess;
let brokers: string;
let tables: string;

/** Starts the mock cluster in kcat, which runs until its standard input is closed, and returns its address. */
async function startKafka(): Promise<string> {
  // kcat demands an address, but the mock cluster replaces it.
  kafka = spawn('kcat', ['-P', '-b', '127.0.0.1:1', '-t', 'orders', '-X', 'test.mock.num.brokers=1']);
  for await (const line of createInterface(kafka.stderr!)) {
    const address = /replaced with (\S+)/.exec(line)?.[1];
    if (address !== undefined) return address;
  }

  throw new Error('kcat has exited without starting its mock cluster.');
}

function cairn(words: string, input = ''): void {
  const endpoint = words.startsWith('sql') ? tables : store.nodes[0]!.name;
  const env = { ...process.env, TABLES_API_KEY: '', AWS_ACCESS_KEY_ID: user, AWS_SECRET_ACCESS_KEY: password };
  execFileSync(program, [...words.split(' '), '--endpoint', `http://${endpoint}`], { env, input });
}

beforeAll(async () => {
  tables = `127.0.0.1:${await freePort()}`;
  brokers = await startKafka();
  browser = await openBrowser();
  store = await Store.start(1, 1, () => ({
    CAIRN_TABLES: 'on',
    CAIRN_TABLES_ADDRESS: tables,
    CAIRN_TABLES_GRPC_ADDRESS: 'off',
    CAIRN_TABLES_METRICS_ADDRESS: 'off',
  }));
  execFileSync('kcat', ['-P', '-b', brokers, '-t', 'orders'], { input: '{"n": 1}\n{"n": 2}\n<b>not JSON</b>\n' });
  cairn(`sql source add shop --brokers ${brokers} --topic orders --table orders`);
  cairn(`sql source add archive --brokers ${brokers} --topic orders --table dropped --start latest`);
});

afterAll(async () => {
  kafka?.kill('SIGKILL');
  await browser?.close();
  await store?.end();
});

it('shows sources, their errors and their rejected messages', async () => {
  const { page, faults } = await openPage(browser);
  page.setDefaultTimeout(60_000);
  await signIn(page, `${store.nodes[0]!.console}/tables`);
  await page.getByRole('button', { name: 'Kafka sources 2 running' }).click();
  const shop = page.getByRole('region', { name: 'Source shop' });
  await expect
    .poll(() => shop.getByRole('definition').allInnerTexts(), { timeout: 60_000 })
    .toEqual(['orders', 'orders', '0', '2', '1', brokers]);
  await shop.getByText('4 partitions').click();
  expect(await shop.getByRole('row').count()).toBe(5);

  cairn('sql', 'DROP TABLE dropped;');
  const archive = page.getByRole('region', { name: 'Source archive' });
  await archive.getByText('stopped', { exact: true }).waitFor();
  await archive.getByText(/remove the source/i).waitFor();
  for (const [width, colorScheme] of [[390, 'dark'], [1440, 'light']] as const) {
    await page.setViewportSize({ width, height: 900 });
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' });
    expect(await findings(page)).toEqual([]);
    await picture(page, `sources-${width}`);
  }

  await shop.getByRole('button', { name: 'Query rejected messages' }).click();
  await page.getByRole('gridcell', { name: '<b>not JSON</b>' }).waitFor();
  await page.getByRole('button', { name: 'Kafka sources 1 stopped' }).waitFor();
  await picture(page, 'sources-rejected');
  expect(faults).toEqual([]);
});

it('adds a source with a mapping after a preview', async () => {
  const input = '{"sku": "<b>a</b>", "at": 1714557600}\n{"sku": "b"}\n';
  execFileSync('kcat', ['-P', '-b', brokers, '-t', 'stock', '-p', '0'], { input });
  const { page, faults } = await openPage(browser);
  page.setDefaultTimeout(60_000);
  await signIn(page, `${store.nodes[0]!.console}/tables`);
  await page.getByRole('button', { name: /^Kafka sources/ }).click();
  await page.getByRole('button', { name: 'New source' }).click();
  const dialog = page.getByRole('dialog');
  const fields = { Name: 'stock', Brokers: brokers, Topic: 'stock', Table: 'stock', Key: 'sku', Time: 'at:s' };
  for (const [label, value] of Object.entries(fields)) await dialog.getByLabel(label, { exact: true }).fill(value);
  await dialog.getByRole('button', { name: 'Preview rows' }).click();
  await dialog.getByRole('row', { name: '0/0 write <b>a</b> 2024-05-01T10:00:00Z' }).waitFor();
  await dialog.getByText(/offset 1 of partition 0 cannot be stored/).waitFor();
  for (const width of [390, 1440]) {
    await page.setViewportSize({ width, height: 900 });
    expect(await findings(page)).toEqual([]);
    await picture(page, `source-form-${width}`);
  }

  await dialog.getByRole('button', { name: 'Add source' }).click();
  await page.getByRole('region', { name: 'Source stock' }).getByText('--format json --key sku --time at:s').waitFor();
  expect(faults).toEqual([]);
});

it('shows neither sources nor an error to a user who may read only one table', async () => {
  const table = 'arn:aws:s3tables:::bucket/cairn-tables/table/default/orders';
  const statement = { Effect: 'Allow', Action: 's3tables:GetTableData', Resource: table };
  cairn('admin policy put orders -', JSON.stringify({ Version: '2012-10-17', Statement: [statement] }));
  cairn('admin user add analyst --policy orders --secret-file -', password);

  const { page, faults } = await openPage(browser);
  const listing = page.waitForResponse(/tables\/sources$/);
  await signIn(page, `${store.nodes[0]!.console}/tables`, 'analyst');
  expect((await listing).status()).toBe(403);
  await page.getByRole('button', { name: /^orders/ }).click();
  await page.getByRole('button', { name: 'Preview rows' }).click();
  await page.getByRole('grid').waitFor();
  expect(await page.getByText('Kafka').or(page.getByRole('alert')).count()).toBe(0);
  expect(faults).toEqual([]);
});
