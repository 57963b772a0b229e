import { expect, it, onTestFinished } from 'vitest';
import { findings, openBrowser, openPage, picture, signIn } from './browser.ts';
import { Store } from './nodes.ts';

it('creates, changes and deletes a role', async () => {
  const [store, browser] = await Promise.all([Store.start(1, 4), openBrowser()]);
  onTestFinished(async () => {
    await browser.close();
    await store.end();
  });
  const { page, faults } = await openPage(browser);
  await signIn(page, `${store.nodes[0]!.console}/access/roles`);
  await page.getByRole('button', { name: 'Create role' }).first().click();
  const create = page.getByRole('dialog').getByRole('button', { name: 'Create role' });
  const trust = page.getByLabel('Trust policy');
  const example = await trust.inputValue();
  await page.getByRole('textbox', { name: 'Name' }).fill('reader');
  await page.getByLabel('readonly').check();
  await trust.fill(example.replace('sts:AssumeRole', 's3:GetObject'));
  await create.click();
  await page.getByText('The trust policy is invalid.').waitFor();
  await trust.fill(example.replace('NAME', 'alice'));
  await picture(page, 'new-role');
  await create.click();
  await page.getByRole('dialog').waitFor({ state: 'detached' });

  await page.getByText('reader', { exact: true }).click();
  expect(await page.getByLabel('ARN').inputValue()).toBe('arn:aws:iam::000000000000:role/reader');
  expect(await trust.inputValue()).toContain('user/alice');
  await picture(page, 'role');
  expect(await findings(page)).toEqual([]);
  await page.getByLabel('writeonly').check();
  await page.getByRole('button', { name: 'Save' }).click();
  await trust.waitFor({ state: 'detached' });
  await page.getByText(/readonly.+writeonly/).click();
  await page.getByRole('button', { name: 'Delete reader' }).click();
  await page.getByRole('button', { name: 'Delete role' }).click();
  await page.getByText('There are no roles yet.').waitFor();
  expect(faults).toEqual([]);
});
