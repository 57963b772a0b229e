import { readFileSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { findings, openBrowser, openPage, picture, signIn } from './browser.ts';
import { freePort, Store } from './nodes.ts';

let store: Store;
let browser: Browser;
let port: number;

beforeAll(async () => {
  port = await freePort();
  const settings = { CAIRN_TABLES_ADDRESS: `127.0.0.1:${port}`, CAIRN_TABLES_GRPC_ADDRESS: 'off', CAIRN_TABLES_METRICS_ADDRESS: 'off' };
  [store, browser] = await Promise.all([Store.start(1, 1, () => ({ CAIRN_TABLES: 'on', ...settings })), openBrowser()]);
});

afterAll(async () => {
  await browser?.close();
  await store?.end();
});

async function post(page: Page, path: string, data: object): Promise<void> {
  const answer = await page.request.post(`${store.nodes[0]!.console}/cairn/admin/v1/${path}`, { data, headers: { 'X-Cairn-Console': '1' } });
  expect(answer.ok(), await answer.text()).toBe(true);
}

it('goes from no table to rows, a chart, a mistake, the past and a file', async () => {
  const { page, faults } = await openPage(browser);
  page.setDefaultTimeout(60_000);
  await signIn(page, `${store.nodes[0]!.console}/tables`);
  await page.getByText(`127.0.0.1:${port}/v1/data`).waitFor();
  await picture(page, 'tables-none');

  const records = Array.from({ length: 600 }, (_, i) => ({
    timestamp: new Date(Date.UTC(2026, 6 + (i % 6), 1)).toISOString(),
    payload: { camera: `cam${1 + ((i * i + (i >> 3)) % 6)}`, bytes: (i * 7919) % 9000, note: '<b>text</b>' },
  }));
  await post(page, 'tables/data/batch', { table: 'survey.photos', records });
  await post(page, 'tables/tables/survey.photos/fold', {});
  await post(page, 'tables/data', { table: 'survey.photos', timestamp: '2026-12-02T00:00:00Z', payload: { camera: 'cam1', bytes: 1 } });
  await page.reload();

  const editor = page.getByRole('textbox', { name: 'Statement' });
  const run = async (sql: string) => {
    await editor.fill(sql);
    await page.keyboard.press('Control+Enter');
  };
  await editor.pressSequentially('SELECT cam');
  await page.getByRole('option', { name: /camera/ }).click();
  expect(await editor.innerText()).toBe('SELECT camera');

  await editor.fill(
    "-- Which cameras send the most?\nSELECT camera,\n       date_trunc('month', timestamp) AS month,\n       sum(bytes) AS bytes,\n" +
      '       count(*) AS photos\nFROM   survey.photos\nGROUP  BY ALL\nORDER  BY month, camera',
  );
  await page.getByText(/^Scans up to [\d.]+\skB/).waitFor();
  await page.getByRole('button', { name: 'Run' }).click();
  await page.getByRole('img', { name: /^bytes by month/ }).waitFor();
  expect(new URL(page.url()).searchParams.get('query')).toContain('GROUP  BY ALL');
  for (const [width, colorScheme] of [[390, 'dark'], [390, 'light'], [1440, 'dark'], [1440, 'light']] as const) {
    await page.setViewportSize({ width, height: 900 });
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' });
    if ((width === 390) === (colorScheme === 'dark')) expect(await findings(page)).toEqual([]);
    await picture(page, `tables-${width}-${colorScheme}`);
  }

  await run('SELECT count(*) + 9007199254740392 AS last_id, max(note) FROM survey.photos');
  await page.getByRole('row', { name: '9007199254740993 <b>text</b>' }).waitFor();
  await page.getByLabel('Snapshot of survey.photos').selectOption({ index: 1 });
  expect(await editor.innerText()).toMatch(/survey.photos AT \(VERSION => \d+\)$/);
  await page.keyboard.press('Control+Enter');
  await page.getByRole('gridcell', { name: '9007199254740992' }).waitFor();

  await run(`SELECT 1.${'0'.repeat(40)}1 AS rounded`);
  await page.getByRole('alert').getByText('is read as a DOUBLE').waitFor();
  await picture(page, 'tables-warning');

  await run("SELECT 'äö',\n  nope FROM survey.photos");
  await page.getByRole('alert').getByText('Line 2.').waitFor();
  expect(await editor.locator('mark').innerText()).toBe('nope');
  await picture(page, 'tables-mistake');

  await run('SELECT row_number() OVER () AS n, a.bytes FROM survey.photos a, survey.photos b LIMIT 6000');
  await page.getByText('The chart shows only the first 5,000 rows.').waitFor();
  await picture(page, 'tables-sample');
  await page.getByRole('button', { name: 'Download' }).click();
  const [file] = await Promise.all([page.waitForEvent('download'), page.getByRole('menuitem', { name: /CSV/ }).click()]);
  expect(readFileSync(await file.path(), 'utf8').trim().split('\n')).toHaveLength(6001);

  await run('SELECT sum(hash(a.id, b.id, c.id, d.id)) FROM survey.photos a, survey.photos b, survey.photos c, survey.photos d');
  await page.getByRole('button', { name: 'Stop', exact: true }).click();
  await page.getByText('The statement was stopped.').waitFor();

  await run('DELETE FROM survey.photos');
  await page.getByRole('button', { name: 'Cancel', exact: true }).click();
  await run('DELETE FROM survey.photos WHERE note IS NULL');
  await page.getByRole('button', { name: 'Modify rows' }).click();
  await page.getByRole('gridcell', { name: '1', exact: true }).waitFor();
  await run('SELECT count(*) FROM survey.photos');
  await page.getByRole('gridcell', { name: '600', exact: true }).waitFor();
  expect(faults).toEqual([]);
});

it('offers a reader nothing that would be refused, and names what is missing', async () => {
  const address = store.nodes[0]!.console;
  const root = (await openPage(browser)).page;
  await signIn(root, address);
  await root.request.put(`${address}/s3/photos`, { headers: { 'X-Cairn-Console': '1' } });
  await post(root, 'users', { name: 'reader', accessKey: 'reader', secretKey: 'a secret of a reader' });
  await post(root, 'users/policies', { name: 'reader', policies: ['readonly'] });

  const { page, faults } = await openPage(browser);
  await signIn(page, `${address}/tables`, 'reader', 'a secret of a reader');
  await page.getByText('s3tables:GetTableData').waitFor();
  expect(await page.getByRole('button', { name: 'Import file' }).count()).toBe(0);
  await page.goto(`${address}/buckets`);
  await page.getByRole('searchbox', { name: 'Search buckets' }).waitFor();
  expect(await page.getByRole('button', { name: 'Create bucket' }).count()).toBe(0);
  await page.goto(`${address}/buckets/photos/`);
  await page.getByRole('alert').getByText('s3:ListBucket').waitFor();
  await page.getByRole('button', { name: 'Upload' }).waitFor({ state: 'detached' });
  expect(faults).toEqual([]);
});
