import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, expect, it } from 'vitest';
import { asConsole, findings, openBrowser, openPage, picture, signIn } from './browser.ts';
import { Store } from './nodes.ts';

let store: Store;
let browser: Browser;

afterAll(() => Promise.all([browser?.close(), store?.end()]));

it('grows from one drive to four, and pauses and resumes the change of the code', { timeout: 300_000 }, async () => {
  [store, browser] = await Promise.all([Store.start(1, 1, () => ({ CAIRN_ZONE: 'attic' })), openBrowser()]);
  const node = store.nodes[0]!;
  const { page, faults } = await openPage(browser);
  await signIn(page, node.console);
  const objects = Array.from({ length: 20 }, (_, i) => `${node.console}/s3/kept/${i}`);
  await page.request.put(`${node.console}/s3/kept`, asConsole);
  for (const url of objects) await page.request.put(url, { ...asConsole, data: url.repeat(5000) });

  await page.goto('about:blank');
  await node.kill();
  for (const name of ['drive2', 'drive3', 'drive4']) {
    node.drives.push(join(store.folder, 'node1', name));
    mkdirSync(node.drives.at(-1)!);
  }
  await node.startAgain();
  // So small a change could end before a click pauses it, so it begins paused.
  const paused = await page.request.post(`${node.console}/cairn/admin/v1/layout/stop`, {
    headers: { 'X-Cairn-Console': '1' },
  });
  expect(paused.status()).toBe(200);
  await page.goto(`${node.console}/cluster`);
  await page.getByText('3 new drives on 1 node are waiting').waitFor();
  await page.getByRole('link', { name: 'Review and add' }).click();
  await page.getByRole('row', { name: 'Erasure code 1+0, automatic 2+2, automatic' }).waitFor();
  await page.getByRole('row', { name: 'Reads survive the loss of nothing nothing' }).waitFor();
  await page.getByText('4 drives would share one disk').waitFor();
  await page.getByText('of free space needed').waitFor();
  await picture(page, 'layout-grow');
  expect(await findings(page)).toEqual([]);

  const choice = page.getByLabel('Code after the change');
  await choice.selectOption('keep');
  await page.getByRole('row', { name: 'Erasure code 1+0, automatic 1+0, fixed' }).waitFor();
  await choice.selectOption('named');
  await page.getByLabel('Data and parity shards').fill('4+4');
  await page.keyboard.press('Enter');
  await page.getByRole('alert').filter({ hasText: '4+4' }).waitFor();
  await choice.selectOption('');
  await page.getByRole('button', { name: 'Start and change the code to 2+2' }).click();

  await page.getByText('The change of the erasure code from 1+0 to 2+2 is paused').waitFor();
  await page.getByText('The weakest code in use is 1+0.').waitFor();
  await picture(page, 'layout-paused');
  expect(await findings(page)).toEqual([]);

  // The page offers to pause only a running change, so it is told that this one runs.
  await page.route('**/v1/layout', async route => {
    const layout = (await (await route.fetch()).json()) as object;
    await route.fulfill({ json: { ...layout, state: 'moving' } });
  });
  const stop = page.waitForResponse('**/v1/layout/stop');
  await page.getByRole('button', { name: 'Pause change' }).click();
  expect((await stop).status()).toBe(200);
  await page.unrouteAll({ behavior: 'wait' });

  await page.getByRole('button', { name: 'Resume change' }).click();
  await page.getByText('Select drives to add or drain, or another erasure code.').waitFor({ timeout: 240_000 });

  await page.goto(`${node.console}/cluster`);
  await page.getByText('Each object has 2 data + 2 parity shards on 4 drives').waitFor();
  for (const url of objects) expect(await (await page.request.get(url, asConsole)).text()).toBe(url.repeat(5000));
  expect(faults).toEqual([]);
});
