import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { findings, openBrowser, openPage, picture, signIn } from './browser.ts';
import { Store } from './nodes.ts';

let store: Store;
let browser: Browser;
let webhookStatus = 503;
const webhook = createServer((_, response) => response.writeHead(webhookStatus).end());

beforeAll(async () => {
  await new Promise<void>(then => webhook.listen(0, '127.0.0.1', then));
  process.env['MINIO_NOTIFY_WEBHOOK_ENDPOINT_THUMBS'] = `http://127.0.0.1:${(webhook.address() as AddressInfo).port}`;
  [store, browser] = await Promise.all([Store.start(1, 1), openBrowser()]);
});

afterAll(async () => {
  delete process.env['MINIO_NOTIFY_WEBHOOK_ENDPOINT_THUMBS'];
  await browser?.close();
  await store?.end();
  webhook.close();
});

it('sets a quota and a rule for events, and shows how both stand', async () => {
  const address = store.nodes[0]!.console;
  const { page, faults } = await openPage(browser);
  page.setDefaultTimeout(60_000);
  const put = async (path: string, size = 0) =>
    (await page.request.put(`${address}/s3/${path}`, { data: 'x'.repeat(size), headers: { 'X-Cairn-Console': '1' } })).status();
  await signIn(page, address);
  await put('photos');
  await put('photos/ridge/a.jpg', 950_000);

  await page.goto(`${address}/buckets/photos/_settings`);
  const quota = page.getByRole('region', { name: 'Quota' });
  await quota.getByRole('spinbutton').fill('1');
  await quota.getByLabel('Unit').selectOption({ label: 'MB' });
  await quota.getByRole('button', { name: 'Save' }).click();
  await page.getByText(/^The quota was set to 1/).waitFor();
  expect(await put('photos/large', 60_000)).toBe(400);

  await page.getByRole('button', { name: 'Create event notification' }).click();
  await page.getByRole('button', { name: 'Create notification' }).click();
  await page.getByText('nothing to send yet').waitFor();
  expect(await put('photos/small', 1)).toBe(200);
  await page.getByText('it returned 503').waitFor();
  webhookStatus = 200;
  await picture(page, 'quota-and-events');
  expect(await findings(page)).toEqual([]);
  await page.getByText('all sent').waitFor();

  await page.goto(`${address}/buckets`);
  await page.getByText(/95\s% of quota/).waitFor();
  expect(await findings(page)).toEqual([]);
  await page.getByRole('link', { name: 'photos' }).click();
  await page.getByRole('row', { name: /ridge.*950\skB/ }).waitFor();
  expect(faults).toEqual([]);
});
