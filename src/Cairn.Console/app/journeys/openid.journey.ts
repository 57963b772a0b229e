import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { findings, openBrowser, picture } from './browser.ts';
import { freePort, Store } from './nodes.ts';

/** The identity provider of the system tests; eng/programs.sh installs it. */
const clients = resolve(import.meta.dirname, '../../../../tests/Cairn.SystemTests/Clients/JavaScript');

it.runIf(existsSync(join(clients, 'node_modules/oidc-provider')))('signs in through a provider, and arrives where one wanted to go', async () => {
  // Nodes take the three ports before this one.
  const port = (await freePort()) + 3;
  const store = await Store.start(1, 1, () => ({
    CAIRN_IDENTITY_OPENID_CONFIG_URL: `http://127.0.0.1:${port}/.well-known/openid-configuration`,
    CAIRN_IDENTITY_OPENID_CLIENT_ID: 'cairn',
    CAIRN_IDENTITY_OPENID_CLIENT_SECRET: 'secret of cairn that is long enough for a signature',
    CAIRN_IDENTITY_OPENID_ROLE_POLICY: 'diagnostics',
  }));
  onTestFinished(() => store.end());
  // Another site than the provider's, as it is in real life: strict cookies do not come with the redirect.
  const address = store.nodes[0]!.console.replace('127.0.0.1', 'localhost');
  const provider = spawn(process.execPath, [join(clients, 'oidc-provider.mjs'), `${port}`, `${address}/oauth_callback`]);
  onTestFinished(() => void provider.kill());
  const [browser] = await Promise.all([openBrowser(), once(provider.stdout, 'data')]);
  onTestFinished(() => browser.close());
  const page = await browser.newPage({ viewport: { width: 1440, height: 860 }, reducedMotion: 'reduce' });
  // The provider's pages want a font from the internet.
  await page.route(/^https:/, route => route.abort());

  await page.goto(`${address}/live/audit?errors=1`);
  const button = page.getByRole('button', { name: 'Continue with your company account' });
  await button.click();
  await page.getByRole('link', { name: 'Cancel' }).click();
  await page.getByText('The identity provider rejected the sign-in').waitFor();
  await button.waitFor();
  expect(await findings(page)).toEqual([]);
  await picture(page, 'sign-in-openid');

  await button.click();
  await page.locator('[name=login]').fill('carol');
  await page.locator('[name=password]').fill('any');
  await page.getByRole('button', { name: 'Sign-in' }).click();
  await page.getByRole('button', { name: 'Continue' }).click();
  await page.getByRole('button', { name: 'Signed in as openid/carol' }).waitFor();
  await page.getByText('There is no audit file on').waitFor();
  expect(page.url()).toBe(`${address}/live/audit?errors=1`);
  await picture(page, 'live-audit-off');
});
