import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { findings, openBrowser, openPage, picture, signIn } from './browser.ts';
import { freePort, Store, type Node } from './nodes.ts';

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

/** An S3 request by the session of a page. */
const ask = (page: Page, method: string, path: string, body: string | null = null) =>
  page.evaluate(
    async ({ method, path, body }) => {
      const answer = await fetch(`/s3/${path}`, { method, body, headers: { 'X-Cairn-Console': '1' } });
      return { status: answer.status, text: await answer.text() };
    },
    { method, path, body },
  );

it('compares two writes of one object, and takes the other', async () => {
  const [granite, basalt, marble] = stores.map(store => store.nodes[0]!) as [Node, Node, Node];
  const [here, there] = [await openPage(browser), await openPage(browser)];
  await signIn(here.page, `${granite.console}/sites`);
  await signIn(there.page, `${basalt.console}/sites`);
  await here.page.getByRole('heading', { name: '3 sites, all up to date' }).waitFor({ timeout: 60_000 });
  await ask(here.page, 'PUT', 'website');
  const index = '<IndexDocument><Suffix>index.html</Suffix></IndexDocument>';
  await ask(here.page, 'PUT', 'website?website', `<WebsiteConfiguration>${index}</WebsiteConfiguration>`);
  await expect.poll(async () => (await ask(there.page, 'GET', 'website?website')).text, { timeout: 60_000 }).toContain(index);

  // Each site writes while all others are down, so neither knows of the other's write.
  await Promise.all([basalt.kill(), marble.kill()]);
  expect((await ask(here.page, 'PUT', 'website/index.html', 'Welcome\n<b>granite</b>')).status).toBe(200);
  await granite.kill();
  await basalt.startAgain();
  expect((await ask(there.page, 'PUT', 'website/index.html', 'Welcome\n<b>basalt</b>')).status).toBe(200);
  await Promise.all([granite.startAgain(), marble.startAgain()]);
  await Promise.all([here.page.close(), there.page.close()]);

  const { page, faults } = await openPage(browser);
  await signIn(page, `${basalt.console}/sites`);
  await page.getByRole('button', { name: 'Compare', exact: true }).click({ timeout: 60_000 });
  expect(await page.getByRole('region', { name: 'Current version' }).locator('mark').innerText()).toContain('<b>basalt</b>');
  expect(await page.getByRole('region', { name: 'Other version' }).locator('mark').innerText()).toContain('<b>granite</b>');
  expect(await findings(page)).toEqual([]);
  await picture(page, 'sites-compare');
  await page.getByRole('button', { name: 'Close' }).click();
  await page.getByRole('img', { name: /Age of the oldest pending change/ }).waitFor({ timeout: 60_000 });
  await picture(page, 'sites-conflict');
  await page.getByRole('button', { name: 'Use other version' }).click();
  await page.getByRole('button', { name: 'Replace object' }).click();
  await expect.poll(async () => (await ask(page, 'GET', 'website/index.html')).text, { timeout: 30_000 }).toContain('granite');
  expect(faults).toEqual([]);
}, 240_000);

it('shows three sites, sets a rule, and removes one that is lost', async () => {
  const { page, faults } = await openPage(browser);
  await signIn(page, `${stores[0]!.nodes[0]!.console}/sites`);
  await page.getByRole('heading', { name: '3 sites, all up to date' }).waitFor({ timeout: 60_000 });
  const others = page.getByRole('region', { name: 'Other sites' });
  await others.getByRole('columnheader', { name: 'Complete until' }).waitFor();
  await expect.poll(() => others.getByRole('cell', { name: 'not yet' }).count(), { timeout: 60_000 }).toBe(0);
  await page.getByRole('textbox', { name: 'Rules for all buckets' }).fill('{"strategy": "first-write-wins"}');
  await page.getByRole('button', { name: 'Save rules' }).click();
  await page.getByText('The rules were saved').waitFor();
  await ask(page, 'PUT', 'nearby');
  await page.getByRole('textbox', { name: 'Bucket name' }).fill('nearby');
  await page.keyboard.press('Enter');
  await page.getByRole('textbox', { name: 'Rules for nearby' }).fill('{"destinations": ["basalt"], "filter": {"prefix": "a/"}}');
  await page.getByRole('button', { name: 'Save rules' }).click();
  const nearby = page.getByRole('region', { name: 'Replication destinations' }).getByRole('row', { name: /^nearby/ });
  await nearby.getByRole('cell', { name: 'not replicated' }).waitFor({ timeout: 30_000 });
  await nearby.getByRole('cell', { name: /some objects/ }).scrollIntoViewIfNeeded();
  await picture(page, 'sites-buckets');
  expect(await findings(page)).toEqual([]);

  await stores[2]!.end();
  await page.getByRole('heading', { name: '3 sites, 1 offline' }).waitFor({ timeout: 60_000 });
  await picture(page, 'sites');
  await page.getByRole('button', { name: 'Remove' }).click();
  await page.getByRole('dialog').getByRole('textbox').fill('marble');
  await page.getByRole('button', { name: 'Remove site permanently' }).click();
  await page.getByRole('heading', { name: '2 sites, all up to date' }).waitFor({ timeout: 60_000 });
  expect(faults).toEqual([]);
}, 180_000);
