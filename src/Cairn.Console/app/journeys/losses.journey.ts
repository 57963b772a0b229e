import { randomBytes } from 'node:crypto';
import { readdirSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { asConsole, findings, openBrowser, openPage, picture, signIn } from './browser.ts';
import { Store } from './nodes.ts';

const MiB = 1 << 20;
let store: Store;
let browser: Browser;

beforeAll(async () => {
  [store, browser] = await Promise.all([Store.start(1, 4), openBrowser()]);
});

afterAll(() => Promise.all([browser?.close(), store?.end()]));

/** A new bucket, and the requests of another client that works in it. */
async function open(bucket: string) {
  const { page, faults } = await openPage(browser);
  const address = store.nodes[0]!.console;
  const send = async (method: string, path: string, data: string | Buffer = '', headers = {}) => {
    const options = { method, data, headers: { ...asConsole.headers, ...headers } };
    const response = await page.request.fetch(`${address}/s3/${bucket}${path}`, options);
    expect(response.ok(), await response.text()).toBe(true);
    return response;
  };
  await signIn(page, `${address}/buckets`);
  await send('PUT', '', '', { 'x-amz-object-ownership': 'ObjectWriter' });
  const click = (name: string | RegExp) => page.getByRole('button', { name, exact: true }).click();
  return {
    page,
    faults,
    send,
    click,
    read: async (path: string) => (await send('GET', path)).text(),
    show: (query = '') => page.goto(`${address}/buckets/${bucket}/${query}`),
    setVersioning: (status: 'Enabled' | 'Suspended') =>
      send('PUT', '?versioning', `<VersioningConfiguration><Status>${status}</Status></VersioningConfiguration>`),
    upload: (name: string, buffer: Buffer) =>
      page.locator('[data-upload=files]').setInputFiles({ name, mimeType: 'text/plain', buffer }),
    async saveMetadata() {
      await page.getByRole('tab', { name: 'Tags and metadata' }).click();
      await page.getByLabel('Value of metadata 1').fill('text/markdown');
      await click('Save metadata');
    },
  };
}

/** The object `a` has the old version `null`, and a current version with an ID. */
async function openWithOldNull(bucket: string) {
  const opened = await open(bucket);
  await opened.send('PUT', '/a', 'first');
  await opened.setVersioning('Enabled');
  await opened.send('PUT', '/a', 'second');
  await opened.show('?key=a');
  await opened.page.getByRole('button', { name: 'Restore' }).waitFor();
  return opened;
}

it('asks before a restore replaces the null version, and again if that version changes', async () => {
  const { page, faults, send, click, read, show, setVersioning } = await open('restores');
  await setVersioning('Enabled');
  await send('PUT', '/a', 'old');
  await setVersioning('Suspended');
  await send('PUT', '/a', 'only copy');
  await show('?key=a');
  await click('Restore');
  await page.getByRole('dialog').getByText(/The current version from .* \(9 B\) will be permanently deleted/).waitFor();
  await picture(page, 'restore-null');
  expect(await findings(page)).toEqual([]);

  await send('PUT', '/a', 'a newer copy');
  await click('Restore version');
  await page.getByRole('dialog').getByText('has changed').waitFor();
  await click('Cancel');
  expect(await read('/a')).toBe('a newer copy');

  await click('Restore');
  await click('Restore version');
  await page.getByText('was restored').waitFor();
  expect(await read('/a')).toBe('old');
  expect(faults).toEqual([]);
});

it('asks before new metadata replaces an old null version, and keeps the draft after Cancel', async () => {
  const { page, faults, send, click, read, setVersioning, saveMetadata } = await openWithOldNull('edits');
  const type = async () => (await send('HEAD', '/a')).headers()['content-type'];
  await setVersioning('Suspended');
  await saveMetadata();
  await page.getByRole('dialog').getByText(/The old version from .* \(5 B\) will be permanently deleted/).waitFor();
  await click('Cancel');
  expect(await read('/a?versionId=null')).toBe('first');

  await click('Save metadata');
  await page.getByRole('dialog').getByRole('button', { name: 'Save metadata' }).click();
  await expect.poll(type).toBe('text/markdown');

  // The null version is now the one that is edited, so nothing is lost.
  await page.reload();
  await page.getByRole('tab', { name: 'Tags and metadata' }).click();
  await page.getByLabel('Value of metadata 1').fill('text/csv');
  await click('Save metadata');
  await expect.poll(type).toBe('text/csv');
  expect(faults).toEqual([]);
});

it('uploads a file again whose object has lost its shards, and skips readable ones', async () => {
  const { page, faults, send, show, upload } = await open('shards');
  const largeFiles = () =>
    readdirSync(store.folder, { recursive: true, encoding: 'utf8' })
      .map(name => join(store.folder, name))
      .filter(file => (statSync(file, { throwIfNoEntry: false })?.size ?? 0) >= 2 * MiB);
  const content = randomBytes(12 * MiB);
  const before = largeFiles();
  await send('PUT', '/a', content);
  const shards = largeFiles().filter(file => !before.includes(file));
  expect(shards.length).toBeGreaterThan(2);
  for (const file of shards) truncateSync(file);

  await show();
  await upload('a', content);
  await page.getByText('1 file uploaded').waitFor();
  expect(content.equals(await (await send('GET', '/a')).body())).toBe(true);

  await send('PUT', '/empty');
  for (const [name, buffer] of [['a', content], ['empty', Buffer.alloc(0)]] as const) {
    await show();
    await upload(name, buffer);
    await page.getByText('1 already present').waitFor();
  }

  expect(faults).toEqual([]);
});

it('does not offer to pin a link to the null version', async () => {
  const { page, click } = await openWithOldNull('links');
  await click('Share');
  const options = page.getByRole('dialog').locator('option');
  const values = await options.evaluateAll(all => all.map(o => (o as HTMLOptionElement).value));
  expect(values).not.toContain('null');
  expect(values).toHaveLength(2);
});

it('leaves the multipart upload of another client alone', async () => {
  const { page, send, read, show, upload } = await open('parts');
  await send('POST', '/a?uploads', '', { 'x-amz-meta-from': 'another client' });
  await show();
  await upload('a', Buffer.alloc(17 * MiB));
  await page.getByText('1 file uploaded').waitFor();
  expect((await send('HEAD', '/a')).headers()['x-amz-meta-from']).toBeUndefined();
  expect(await read('?uploads')).toContain('<Key>a</Key>');
});

it('asks before deleting if versioning was suspended after the page was loaded', async () => {
  const { page, click, setVersioning } = await openWithOldNull('deletes');
  await page.getByRole('checkbox', { name: 'Show deleted' }).waitFor();
  await setVersioning('Suspended');
  await click('Delete');
  await page.getByRole('dialog').getByText('will be permanently deleted').waitFor();
});

it('deletes the null version only if it is still the one that was shown', async () => {
  const { page, send, click, read, show, setVersioning } = await openWithOldNull('conditions');
  await click(/^Delete the version from/);
  await setVersioning('Suspended');
  await send('PUT', '/a', 'third');
  await click('Delete version');
  await page.getByRole('dialog').getByText('has been replaced').waitFor();
  expect(await read('/a')).toBe('third');

  await setVersioning('Enabled');
  await send('PUT', '/a', 'fourth');
  await show('?key=a');
  await page.getByRole('button', { name: /^Delete the version from/ }).first().click();
  await click('Delete version');
  await expect.poll(() => read('?versions')).not.toContain('<VersionId>null<');
});

it('does not offer to delete the object while an old version is shown', async () => {
  const { page, show } = await openWithOldNull('trash');
  const trash = page.getByRole('button', { name: 'Delete', exact: true });
  await trash.waitFor();
  await show('?key=a&version=null');
  await page.getByRole('button', { name: 'Download' }).waitFor();
  expect(await trash.count()).toBe(0);
});

it('says that a restore, new metadata and a move do not keep the ACL', async () => {
  const { page, faults, send, click, saveMetadata } = await openWithOldNull('grants');
  const warning = page.getByRole('dialog').getByText('ACL').first();
  await send('PUT', '/a?acl', '', { 'x-amz-acl': 'public-read' });
  await click('Restore');
  await warning.waitFor();
  await click('Cancel');
  await saveMetadata();
  await warning.waitFor();
  await picture(page, 'metadata-acl');
  await click('Cancel');
  await page.getByRole('checkbox', { name: 'Select a', exact: true }).check();
  await click('Move');
  await warning.waitFor();
  await picture(page, 'move-acl');
  expect(faults).toEqual([]);
});
