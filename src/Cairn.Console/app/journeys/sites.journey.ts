import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { findings, openBrowser, openPage, picture, signIn } from './browser.ts';
import { freePort, Store } from './nodes.ts';

let stores: Store[] = [];
let browser: Browser;

beforeAll(async () => {
  browser = await openBrowser();
  const ports: number[] = [];
  for (const name of ['granite', 'basalt', 'marble']) {
    // The fourth port of a block is one that no node takes for itself.
    let port = (await freePort()) + 3;
    while (ports.includes(port)) port = (await freePort()) + 3;
    ports.push(port);
    const settings = { CAIRN_SITE: name, CAIRN_SITE_ADDRESS: `127.0.0.1:${port}`, CAIRN_SITE_SEEDS: `127.0.0.1:${ports[0]}` };
    stores = [...stores, await Store.start(1, 1, () => ({ CAIRN_FEDERATION: 'on', ...settings }))];
  }
});

afterAll(async () => {
  await browser?.close();
  await Promise.all(stores.map(store => store.end()));
});

it('shows three sites, sets a rule, and removes one that is lost', async () => {
  const { page, faults } = await openPage(browser);
  await signIn(page, `${stores[0]!.nodes[0]!.console}/sites`);
  await page.getByRole('heading', { name: '3 sites, all up to date' }).waitFor({ timeout: 60_000 });
  await page.getByRole('textbox', { name: 'Rules for all buckets' }).fill('{"strategy": "first-write-wins"}');
  await page.getByRole('button', { name: 'Save the rules' }).click();
  await page.getByText('The rules are saved').waitFor();
  expect(await findings(page)).toEqual([]);

  await stores[2]!.end();
  await page.getByRole('heading', { name: '3 sites, 1 silent' }).waitFor({ timeout: 60_000 });
  await picture(page, 'sites');
  await page.getByRole('button', { name: 'Remove' }).click();
  await page.getByRole('dialog').getByRole('textbox').fill('marble');
  await page.getByRole('button', { name: 'Remove the site for good' }).click();
  await page.getByRole('heading', { name: '2 sites, all up to date' }).waitFor({ timeout: 60_000 });
  expect(faults).toEqual([]);
}, 180_000);
