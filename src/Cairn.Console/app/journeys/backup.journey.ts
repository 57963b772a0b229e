import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { asConsole, findings, openBrowser, openPage, picture, signIn } from './browser.ts';
import { Store } from './nodes.ts';

it('shows a backup that is not configured, then up to date, then failing', async () => {
  const store = await Store.start(1, 1);
  onTestFinished(() => store.end());
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const node = store.nodes[0]!;
  const { page, faults } = await openPage(browser);
  const backUpTo = async (target: string) => {
    await node.kill();
    node.start(join(store.folder, 'node1'), { CAIRN_BACKUP_TO: target, CAIRN_BACKUP_KEY: randomBytes(32).toString('base64') });
    await node.ready();
    await page.reload();
  };
  const expectHeading = async (name: string, file: string) => {
    await page.getByRole('heading', { name }).waitFor({ timeout: 60_000 });
    await picture(page, file);
    expect(await findings(page)).toEqual([]);
  };

  await signIn(page, node.console);
  await page.request.put(`${node.console}/s3/photos`, asConsole);
  await page.request.put(`${node.console}/s3/photos/ridge.jpg`, { ...asConsole, data: randomBytes(50_000) });
  await page.getByRole('heading', { name: 'The store is healthy' }).waitFor();
  await page.getByRole('link', { name: 'Backup', exact: true }).click();
  await expectHeading('No backup is scheduled', 'backup-off');

  mkdirSync(join(store.folder, 'backup'));
  await backUpTo(join(store.folder, 'backup'));
  await page.getByRole('row', { name: /Sample restore succeeded/ }).waitFor({ timeout: 60_000 });
  await expectHeading('The backup is up to date', 'backup-ok');

  writeFileSync(join(store.folder, 'file'), '');
  await backUpTo(join(store.folder, 'file', 'backup'));
  await page.getByRole('link', { name: 'Overview' }).first().click();
  await expectHeading('The backup needs attention', 'backup-alert');
  await page.getByRole('link', { name: 'View backup' }).click();
  await expectHeading('The backup is failing', 'backup-failing');
  expect(faults).toEqual([]);
});
