import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { asConsole, findings, openBrowser, openPage, picture, signIn } from './browser.ts';
import { Store } from './nodes.ts';

const MiB = 1 << 20;
let store: Store;
let browser: Browser;
let folder: string;
let address: string;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'cairn-files-'));
  // Rules count in days, and nobody waits for one.
  process.env['CAIRN_LIFECYCLE_DAY_SECONDS'] = '4';
  [store, browser] = await Promise.all([Store.start(1, 4), openBrowser()]);
  address = store.nodes[0]!.console;
});

afterAll(async () => {
  await browser?.close();
  await store?.end();
  if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
});

/** S3 by the session of the page, to prepare what a journey begins with. */
async function put(page: Page, path: string, data = ''): Promise<void> {
  const answer = await page.request.put(`${address}/s3/${path}`, { data, headers: { 'X-Cairn-Console': '1' } });
  expect(answer.status(), await answer.text()).toBe(200);
}

async function open(path: string, options?: Parameters<typeof openPage>[1]) {
  const opened = await openPage(browser, options);
  opened.page.setDefaultTimeout(15_000);
  await signIn(opened.page, address + path);
  await opened.page.getByRole('navigation', { name: 'Main menu' }).waitFor();
  return opened;
}

const keepVersions = '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>';

it('makes a bucket, refuses a wrong name at its field, and deletes it by name', async () => {
  const { page, faults } = await open('/buckets');
  await page.getByRole('button', { name: 'Create bucket' }).first().click();
  const name = page.getByRole('textbox', { name: 'Name' });
  await name.fill('Not_A_Name');
  await page.getByRole('dialog').getByRole('button', { name: 'Create bucket' }).click();
  await page.getByRole('alert').waitFor();
  expect(await name.getAttribute('aria-invalid')).toBe('true');
  await name.fill('short-lived');
  await page.getByRole('dialog').getByRole('button', { name: 'Create bucket' }).click();
  await page.getByText('This bucket is empty.').waitFor();
  await put(page, 'short-lived/a', 'text');

  await page.goto(`${address}/buckets`);
  await page.getByRole('button', { name: 'Actions for short-lived' }).click();
  await page.getByRole('menuitem', { name: 'Delete' }).click();
  await page.getByText('1 object version').waitFor();
  const deed = page.getByRole('button', { name: 'Delete bucket and contents' });
  expect(await deed.isDisabled()).toBe(true);
  await page.getByLabel(/^Type/).fill('short-lived');
  await deed.click();
  await page.getByText('short-lived was deleted.').waitFor();
  expect((await page.request.get(`${address}/s3/short-lived`, asConsole)).status()).toBe(404);
  expect(faults).toEqual([]);
});

it('uploads a folder, and after an interruption only what is missing', async () => {
  const { page, faults } = await open('/buckets');
  await put(page, 'uploads');
  const trip = join(folder, 'trip');
  mkdirSync(join(trip, 'raw'), { recursive: true });
  for (let i = 0; i < 20; i++) writeFileSync(join(trip, `${i}.txt`), `photo ${i}`);
  const big = Buffer.alloc(40 * MiB, 'cairn');
  writeFileSync(join(trip, 'raw', 'big.bin'), big);

  page.on('dialog', d => void d.accept());
  await page.route(/partNumber=3/, route => route.abort());
  await page.goto(`${address}/buckets/uploads/`);
  await page.locator('[data-upload=folder]').setInputFiles(trip);
  // All but the third part of the large file.
  await page.getByRole('region', { name: 'Uploads' }).getByText('33.6 of 41.9 MB').waitFor();
  await picture(page, 'upload');
  await page.reload();

  await page.unroute(/partNumber=3/);
  const sent: string[] = [];
  page.on('request', r => {
    if (r.method() === 'PUT') sent.push(new URL(r.url()).searchParams.get('partNumber') ?? r.url());
  });
  await page.locator('[data-upload=folder]').setInputFiles(trip);
  await page.getByText('1 file uploaded, 20 already present').waitFor();
  expect(sent).toEqual(['3']);
  const stored = await page.request.get(`${address}/s3/uploads/trip/raw/big.bin`, asConsole);
  expect(big.equals(await stored.body())).toBe(true);
  expect(faults).toEqual([]);
});

it('deletes with Undo, and restores what was deleted long ago', async () => {
  const { page, faults } = await open('/buckets');
  await put(page, 'kept');
  await put(page, 'kept?versioning', keepVersions);
  await put(page, 'kept/letters/one.txt', 'first');
  await put(page, 'kept/letters/two.txt', 'second');

  await page.goto(`${address}/buckets/kept/letters/`);
  await page.getByRole('checkbox', { name: 'Select one.txt' }).check();
  await page.getByRole('checkbox', { name: 'Select two.txt' }).check();
  await picture(page, 'selection');
  expect(await findings(page)).toEqual([]);
  const remove = page.getByRole('region', { name: 'Selection' }).getByRole('button', { name: 'Delete' });
  await remove.click();
  await page.getByText('This folder is empty.').waitFor();
  await page.getByRole('button', { name: 'Undo' }).click();
  await page.getByRole('link', { name: 'one.txt' }).waitFor();

  await page.getByRole('checkbox', { name: 'Select one.txt' }).check();
  await remove.click();
  await page.getByRole('link', { name: 'one.txt' }).waitFor({ state: 'detached' });
  await page.getByRole('checkbox', { name: 'Show deleted' }).check();
  await page.getByRole('link', { name: 'one.txt' }).click();
  await page.getByRole('button', { name: 'Restore' }).first().click();
  await page.getByText('was restored').waitFor();
  expect(await (await page.request.get(`${address}/s3/kept/letters/one.txt`, asConsole)).text()).toBe('first');
  expect(faults).toEqual([]);
});

it('says what a rule would remove before there is one, and then it goes', async () => {
  const { page, faults } = await open('/buckets');
  await put(page, 'cleaned');
  await put(page, 'cleaned/rejected/a.txt', 'text');
  await put(page, 'cleaned/other.txt', 'text');
  const rule = '<Rule><Status>Enabled</Status><Filter/><Expiration><Days>1</Days></Expiration></Rule>';
  await expect
    .poll(
      async () => {
        const answer = await page.request.post(`${address}/cairn/admin/v1/lifecycle/try?bucket=cleaned`, {
          data: `<LifecycleConfiguration>${rule}</LifecycleConfiguration>`,
          headers: { 'X-Cairn-Console': '1' },
        });
        return ((await answer.json()) as { losses?: unknown[] }).losses?.length;
      },
      { timeout: 30_000 },
    )
    .toBe(2);

  await page.goto(`${address}/buckets/cleaned/_settings?part=lifecycle`);
  await page.getByRole('button', { name: 'Create rule' }).click();
  await page.getByLabel('Prefix').fill('rejected/');
  await page.getByLabel('Days').fill('1');
  await page.getByText('This rule would delete 1 object (4 B) in the next run.').waitFor();
  await picture(page, 'new-rule');
  await page.getByRole('form', { name: 'Create rule' }).getByRole('button', { name: 'Create rule' }).click();
  await page.getByRole('cell', { name: 'deletes objects after 1 day' }).waitFor();
  await picture(page, 'rules');
  expect(await findings(page)).toEqual([]);
  const status = async (key: string) => (await page.request.get(`${address}/s3/cleaned/${key}`, asConsole)).status();
  await expect.poll(() => status('rejected/a.txt'), { timeout: 60_000 }).toBe(404);
  expect(await status('other.txt')).toBe(200);
  expect(faults).toEqual([]);
});

it('gives a new user one folder and nothing else', async () => {
  const { page, faults } = await open('/access/users');
  await put(page, 'shared');
  await put(page, 'shared/mia/a.txt', 'for Mia');
  await put(page, 'shared/secret.txt', 'not for Mia');
  await page.reload();
  await page.getByRole('button', { name: 'Create user' }).first().click();
  await page.getByRole('textbox', { name: 'Name' }).fill('mia');
  await page.getByRole('combobox', { name: 'Bucket' }).selectOption('shared');
  await page.getByRole('textbox', { name: 'Folder' }).fill('mia');
  await page.getByRole('dialog').getByRole('button', { name: 'Create user' }).click();
  await page.getByRole('button', { name: 'Show secret key' }).click();
  const secret = await page.getByRole('dialog').locator('code').nth(1).innerText();
  await page.getByRole('button', { name: 'Done' }).click();

  await page.goto(`${address}/access?policy=mia-rights`);
  await page.getByRole('combobox', { name: 'Action' }).selectOption('s3:GetObject');
  await page.getByRole('textbox', { name: 'Bucket or object' }).fill('shared/secret.txt');
  await page.getByRole('button', { name: 'Test', exact: true }).click();
  await page.getByText('Denied.', { exact: true }).waitFor();
  await picture(page, 'policy-tried');
  expect(await findings(page)).toEqual([]);
  await page.goto(`${address}/access/users?name=mia`);
  await page.getByText('everything in').or(page.getByText('shared/mia/')).first().waitFor();
  await picture(page, 'user');
  expect(await findings(page)).toEqual([]);

  const { page: hers } = await openPage(browser);
  await signIn(hers, `${address}/buckets`, 'mia', secret);
  // She may not list buckets, but knows where her folder is.
  await hers.getByRole('textbox', { name: 'Open a folder' }).fill('shared/mia');
  await hers.getByRole('button', { name: 'Open', exact: true }).click();
  await hers.getByRole('link', { name: 'a.txt' }).click();
  await hers.getByText('for Mia').waitFor();
  expect(await hers.getByRole('link', { name: 'Access' }).count()).toBe(0);
  await hers.goto(`${address}/buckets/shared/`);
  await hers.getByRole('alert').first().waitFor();
  expect((await hers.request.get(`${address}/s3/shared/secret.txt`, asConsole)).status()).toBe(403);
  expect(faults).toEqual([]);
});

it.each(['light', 'dark'] as const)('has no finding of axe in %s', async scheme => {
  const { page, faults } = await open('/buckets', { scheme });
  await put(page, 'looks');
  await put(page, 'looks?versioning', keepVersions);
  for (const name of [
    'a.txt',
    'b.txt',
    'folder/c.txt',
    '%3Cb%3Enot%20bold%3C%2Fb%3E',
    '%D7%9E%D7%A1%D7%9E%D7%9A.txt',
    'line%0Abreak.txt',
  ]) {
    await put(page, `looks/${name}`, 'text');
  }

  for (const [name, path, ready] of [
    ['buckets', '/buckets', 'looks'],
    ['objects', '/buckets/looks/?key=a.txt', 'current'],
    ['settings', '/buckets/looks/_settings', 'This bucket has no lifecycle rules.'],
    ['policies', '/access?policy=readwrite', 'all buckets'],
    ['users', '/access/users', 'Create user'],
    ['groups', '/access/groups', 'Create group'],
    ['keys', '/access/keys', 'Create access key'],
  ] as const) {
    for (const width of [1440, 390]) {
      await page.setViewportSize({ width, height: width === 390 ? 844 : 900 });
      await page.goto(address + path);
      await page.getByText(ready).first().waitFor();
      await page.waitForLoadState('networkidle');
      await picture(page, `${name}-${scheme}-${width}`);
      expect(await findings(page), `${name} at ${width}`).toEqual([]);
    }
  }

  expect(faults).toEqual([]);
});
