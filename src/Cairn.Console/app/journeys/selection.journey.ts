import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { asConsole, findings, openBrowser, openPage, picture, signIn } from './browser.ts';
import { Store } from './nodes.ts';

let store: Store;
let browser: Browser;

beforeAll(async () => {
  process.env['MINIO_KMS_SECRET_KEY'] = `journeys:${Buffer.alloc(32, 'a master key of journeys').toString('base64')}`;
  [store, browser] = await Promise.all([Store.start(1, 4), openBrowser()]);
});

afterAll(() => Promise.all([browser?.close(), store?.end()]));

/** A new bucket whose objects are encrypted and hold their own keys as text. */
async function open(bucket: string, ...keys: string[]) {
  const { page, faults } = await openPage(browser);
  const address = store.nodes[0]!.console;
  const url = `${address}/s3/${bucket}`;
  const headers = { 'X-Cairn-Console': '1' };
  await signIn(page, `${address}/buckets`);
  await page.request.put(url, { headers });
  for (const key of keys) {
    await page.request.put(`${url}/${key}`, { data: `was ${key}`, headers: { ...headers, 'x-amz-server-side-encryption': 'AES256' } });
  }

  await page.goto(`${address}/buckets/${bucket}/`);
  const click = (name: string) => page.getByRole('button', { name, exact: true }).click();
  const select = (name: string) => page.getByRole('row').filter({ hasText: name }).getByRole('checkbox').check();
  return { page, faults, click, select, get: (key: string) => page.request.get(`${url}/${key}`, asConsole) };
}

it('moves a folder with its encryption, and replaces nothing', async () => {
  const { page, faults, click, select, get } = await open('moves', 'drafts/a', 'drafts/b', 'done/drafts/b');
  await select('drafts');
  await click('Move');
  await page.getByLabel('Destination folder').fill('drafts/deeper');
  await page.getByText('outside the selection').waitFor();
  await page.getByLabel('Destination folder').fill('done');
  await click('Move objects');
  await page.getByText('after 1 object. done/drafts/b already exists').waitFor();
  expect((await get('done/drafts/a')).headers()['x-amz-server-side-encryption']).toBe('AES256');
  expect((await get('drafts/a')).status()).toBe(404);
  for (const key of ['drafts/b', 'done/drafts/b']) expect(await (await get(key)).text()).toBe(`was ${key}`);
  expect(faults).toEqual([]);
});

it('stores no header of the browser with an upload', async () => {
  const { page } = await open('plain');
  await page.locator('[data-upload=files]').setInputFiles({ name: 'note.txt', mimeType: 'text/plain', buffer: Buffer.from('x') });
  await page.getByRole('link', { name: 'note.txt' }).waitFor();
  const stored = (await page.request.head(`${store.nodes[0]!.console}/s3/plain/note.txt`, asConsole)).headers();
  expect([stored['content-type'], stored['cache-control']]).toEqual(['text/plain', undefined]);
});

it('packs and tags a folder, and finds its objects by tag and by name', async () => {
  const { page, faults, click, select } = await open('finds', 'trip/Beach.jpg', 'trip/day/hill.jpg', 'other');
  await select('trip');
  const [download] = await Promise.all([page.waitForEvent('download'), click('Download as ZIP')]);
  expect(readFileSync(await download.path(), 'latin1')).toMatch(/^PK.*was trip\/Beach.*was trip\/day\/hill/s);
  await click('Tag');
  await page.getByLabel('Tag key').fill('year');
  await page.getByLabel('Value').fill('2026');
  await click('Tag objects');
  await page.getByText('2 objects tagged.').waitFor();

  await click('Search all subfolders');
  await page.getByLabel('Name contains').fill('beach');
  await click('Search');
  await page.getByText('1 match in all 3 objects').waitFor();
  await page.goto(page.url().replace(/\?.*/, '?by=tag&find=year%3D2026'));
  await page.getByText('2 matches in all 3 objects').waitFor();
  await select('trip');
  await picture(page, 'search');
  expect(await findings(page)).toEqual([]);
  expect(faults).toEqual([]);
});

it('gives a program a command with a key of its own, whose secret is not on the screen', async () => {
  const { page, click } = await open('connected');
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await click('Connect an application');
  const [answer] = await Promise.all([page.waitForResponse('**/v1/keys'), click('Create access key')]);
  const { secretKey } = await answer.json();
  await click('Copy command');
  await picture(page, 'connect');
  expect(await page.content()).not.toContain(secretKey);
  const command = await page.evaluate(() => navigator.clipboard.readText());
  const called = execFileSync('sh', ['-c', `aws() { echo "$AWS_SECRET_ACCESS_KEY $*"; }\n${command}`], { encoding: 'utf8' });
  expect(called).toBe(`${secretKey} --endpoint-url http://${store.nodes[0]!.name} s3 ls s3://connected\n`);
});
