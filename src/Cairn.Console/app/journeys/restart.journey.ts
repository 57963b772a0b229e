import type { Browser } from 'playwright-core';
import { afterAll, expect, it } from 'vitest';
import { findings, openBrowser, openPage, picture, signIn } from './browser.ts';
import { Store } from './nodes.ts';

let store: Store;
let browser: Browser;

afterAll(() => Promise.all([browser?.close(), store?.end()]));

it('changes the log level, and restarts all nodes in turn, which forget the change', { timeout: 300_000 }, async () => {
  [store, browser] = await Promise.all([Store.start(3, 1, () => ({ CAIRN_STORE_NAME: '<b>granite' })), openBrowser()]);
  const address = store.nodes[0]!.console;
  const { page, faults } = await openPage(browser);
  await page.goto(address);
  await page.getByRole('heading', { name: 'Sign in to <b>granite' }).waitFor();
  await signIn(page, `${address}/settings`);
  await page.getByText(/^<b>granite, version \d/).waitFor();
  const logLevel = page.getByLabel('Override on all nodes').filter({ hasText: 'debug' });
  await logLevel.selectOption('debug');
  await page.getByText('changed', { exact: true }).waitFor();

  await page.goto(`${address}/cluster/restart`);
  await page.getByRole('button', { name: 'Start rolling restart' }).click();
  await page.getByRole('button', { name: 'Restart all nodes' }).click();
  await page.getByRole('status').getByText('Waiting:').waitFor();
  await picture(page, 'restart-under-way');
  expect(await findings(page)).toEqual([]);
  await page.getByText('All nodes are back online and healthy.').waitFor({ timeout: 240_000 });

  await page.setViewportSize({ width: 390, height: 844 });
  const menu = page.getByRole('navigation', { name: 'Main menu' });
  await menu.getByRole('button', { name: 'More' }).click();
  expect(await menu.getByRole('link').count()).toBe(4);
  await page.getByRole('menuitem', { name: 'Settings' }).click();
  await page.reload();
  await logLevel.waitFor();
  expect(await page.getByText('changed', { exact: true }).count()).toBe(0);
  expect(faults).toEqual([]);
});
