import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { findings, openBrowser, openPage, picture, signIn } from './browser.ts';
import { password, Store } from './nodes.ts';

let store: Store;
let browser: Browser;

beforeAll(async () => {
  const settings = (node: number) => ({ CAIRN_AUDIT_FILE: 'audit.log', CAIRN_SIGNATURE_V2: node === 0 ? '' : 'off' });
  [store, browser] = await Promise.all([Store.start(2, 2, settings), openBrowser()]);
});

afterAll(async () => {
  await browser?.close();
  await store?.end();
});

/** Checks the page as it stands: dark on a desk, light on a phone, and the other two as well where pictures are kept. */
async function check(page: Page, name: string) {
  const looks = [['dark', 390], ['light', 1440], ['light', 390], ['dark', 1440]] as const;
  for (const [colorScheme, width] of looks.slice(process.env['CAIRN_PICTURES'] ? 0 : 2)) {
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' });
    await page.setViewportSize({ width, height: 860 });
    expect.soft(await findings(page), `${name} ${colorScheme} ${width}`).toEqual([]);
    await picture(page, `${name}-${colorScheme}-${width}`);
  }
}

it('watches the requests of another node, finds who did what, and says when the node is gone', async () => {
  const { page, faults } = await openPage(browser);
  const other = store.nodes[1]!;
  const s3 = (method: string, path: string, size = 0) =>
    page.request.fetch(`${other.console}/s3/${path}`, { method, headers: { 'X-Cairn-Console': '1' }, data: Buffer.alloc(size) });
  const row = (name: RegExp) => page.getByRole('row', { name }).first();
  await signIn(page, `${store.nodes[0]!.console}/live`);
  await page.getByText('Waiting for requests.').waitFor();
  await picture(page, 'live-empty');

  await s3('PUT', 'photos');
  await s3('PUT', 'photos/<b>ridge.jpg', 3_000_000);
  await s3('GET', 'photos/<b>ridge.jpg');
  await row(/GetObject photos\/<b>ridge.jpg/).click();
  await page.getByText('Reading shards').waitFor();
  await s3('GET', 'photos/while-held');
  await check(page, 'live-request');
  expect(await row(/while-held/).count()).toBe(0);
  await page.getByRole('button', { name: 'Resume' }).click();
  await row(/404 GetObject photos\/while-held/).waitFor();

  await page.getByRole('link', { name: 'Audit log' }).click();
  await row(/CreateBucket/).waitFor();
  await check(page, 'live-audit');
  await page.getByLabel('Filter').fill('ridge');
  await page.getByText('1 change', { exact: true }).waitFor();
  await row(/PutObject/).click();
  await page.reload();
  await page.getByText('"object": "<b>ridge.jpg"').waitFor();
  await picture(page, 'live-audit-record');

  await page.getByRole('link', { name: 'Settings' }).click();
  await page.getByText('The nodes have different values for CAIRN_SIGNATURE_V2.').waitFor();
  expect(await page.content()).not.toContain(password);
  await check(page, 'settings');

  await page.getByRole('link', { name: 'Live' }).click();
  await page.getByRole('link', { name: 'Log', exact: true }).click();
  await page.getByRole('gridcell', { name: other.name, exact: true }).first().waitFor();
  await other.kill();
  await page.getByText(`No data from ${other.name}`).waitFor();
  await check(page, 'live-log');
  await store.nodes[0]!.kill();
  await page.getByText('This list is not up to date.').waitFor();
  expect(faults).toEqual([]);
});
