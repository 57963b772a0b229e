import type { Browser } from 'playwright-core';
import { afterAll, expect, it } from 'vitest';
import { asConsole, findings, openBrowser, openPage, picture, signIn } from './browser.ts';
import { Store } from './nodes.ts';

let store: Store;
let browser: Browser;

afterAll(() => Promise.all([browser?.close(), store?.end()]));

it('drains a drive, and shows the move to its end', { timeout: 300_000 }, async () => {
  [store, browser] = await Promise.all([Store.start(4, 2), openBrowser()]);
  const address = store.nodes[0]!.console;
  const { page, faults } = await openPage(browser);
  await signIn(page, `${address}/cluster/layout`);
  const headers = { 'X-Cairn-Console': '1' };
  const objects = Array.from({ length: 20 }, (_, i) => `${address}/s3/kept/${i}`);
  await page.request.put(`${address}/s3/kept`, { headers });
  for (const url of objects) await page.request.put(url, { headers, data: url });

  await page.getByRole('button', { name: 'Select individual drives' }).click();
  await page.getByRole('checkbox', { name: /^Drive 2/ }).first().click();
  await page.getByRole('heading', { name: 'Rebalance plan' }).waitFor();
  await page.getByText('assuming 50 MB/s per drive').waitFor();
  await page.getByText('can fail during the move').waitFor();
  await picture(page, 'layout-plan');
  expect(await findings(page)).toEqual([]);
  await page.getByRole('button', { name: 'Start rebalance' }).click();
  await page.getByRole('button', { name: 'Stop rebalance' }).waitFor();
  await page.getByText('Select drives to add or drain, or another erasure code.').waitFor({ timeout: 240_000 });

  await page.goto(`${address}/cluster`);
  await page.getByRole('heading', { name: '4 nodes, 7 drives' }).waitFor();
  for (const url of objects) expect(await (await page.request.get(url, asConsole)).text()).toBe(url);
  expect(faults).toEqual([]);
});
