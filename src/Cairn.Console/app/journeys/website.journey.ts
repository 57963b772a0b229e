import { execFile } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { findings, openBrowser, openPage, picture, signIn } from './browser.ts';
import { freePort, password, program, Store, user } from './nodes.ts';

const hugo = process.env['HUGO'] ?? resolve(import.meta.dirname, '../../../../artifacts/programs/hugo/bin/hugo');
const run = promisify(execFile);

let store: Store;
let browser: Browser;
let port: number;

beforeAll(async () => {
  port = await freePort();
  store = await Store.start(1, 1, () => ({ CAIRN_WEBSITE_ADDRESS: `127.0.0.1:${port}`, CAIRN_WEBSITE_DOMAIN: 'pages.test' }));
  browser = await openBrowser(['--host-resolver-rules=MAP *.test 127.0.0.1', '--no-proxy-server']);
});

afterAll(async () => {
  await browser?.close();
  await store?.end();
});

async function put(page: Page, path: string, body = '', type = 'text/html'): Promise<void> {
  const init = { method: 'PUT', body, headers: { 'X-Cairn-Console': '1', 'Content-Type': type } };
  expect(await page.evaluate(async ([url, init]) => (await fetch(url, init)).ok, [`/s3/${path}`, init] as const)).toBe(true);
}

async function createPublicBucket(page: Page, bucket: string): Promise<void> {
  const statement = { Effect: 'Allow', Principal: '*', Action: 's3:GetObject', Resource: `arn:aws:s3:::${bucket}/*` };
  await put(page, bucket);
  await put(page, `${bucket}?policy`, JSON.stringify({ Statement: [statement] }));
}

/** A proxy in front of the console. It records the status of each probe, because the browser hides it from the page. */
async function watchConsole() {
  const probes: Record<string, number | undefined> = {};
  const proxy = createServer((incoming, outgoing) => {
    const url = new URL(store.nodes[0]!.console + incoming.url!);
    const forwarded = request(url, { method: incoming.method, headers: incoming.headers }, response => {
      if (url.searchParams.has('x-id')) probes[url.searchParams.get('x-id')!] = response.statusCode;
      response.pipe(outgoing.writeHead(response.statusCode!, response.headers));
    });
    incoming.pipe(forwarded).on('error', () => outgoing.destroy());
  });
  await new Promise<void>(then => proxy.listen(0, '127.0.0.1', then));
  onTestFinished(() => void proxy.close());
  return { probes, proxyPort: (proxy.address() as AddressInfo).port };
}

it('serves a Hugo site that was uploaded with cairn sync', async () => {
  const [node, address, source] = [store.nodes[0]!, `http://blog.pages.test:${port}`, join(store.folder, 'hugo')];
  const { page, faults } = await openPage(browser);
  await signIn(page, node.console);
  await createPublicBucket(page, 'blog');
  await page.goto(`${node.console}/buckets/blog/_settings?part=website`);
  const setting = page.getByRole('region', { name: 'Website' });
  await setting.getByRole('button', { name: 'Open editor' }).click();
  await setting.getByRole('button', { name: 'Save' }).click();
  await setting.getByText('serve this website').waitFor();
  await picture(page, 'website-setting');
  expect([...faults, ...(await findings(page))]).toEqual([]);

  cpSync(join(import.meta.dirname, 'hugo'), source, { recursive: true });
  await run(hugo, ['--source', source, '--baseURL', address]);
  await run(program, ['sync', join(source, 'public'), 's3://blog', '--endpoint', `http://${node.name}`], {
    env: { ...process.env, AWS_ACCESS_KEY_ID: user, AWS_SECRET_ACCESS_KEY: password },
  });

  // Chromium uses a module, a style sheet and an SVG image only if their content types are right.
  await page.goto(address);
  await page.getByRole('link', { name: 'Große Zinne' }).click();
  await page.waitForURL('**/walks/*/');
  await page.getByText('The script ran.').waitFor();
  expect(await page.evaluate(() => [getComputedStyle(document.body).maxWidth, document.images[0]!.naturalWidth])).toEqual(['600px', 600]);
  await picture(page, 'website');

  await page.goto(`${address}/zinne`);
  await page.getByText('to the summit').waitFor();
  expect((await page.goto(`${address}/nowhere`))!.status()).toBe(404);
  await page.getByText('You have left the path.').waitFor();
});

// Chromium sends Sec-Fetch-Site to localhost, as it does over TLS, but not to other hosts over plain HTTP.
it.each(['localhost', 'store.test'])('keeps the console session from a website on another port of %s', async host => {
  const { probes, proxyPort } = await watchConsole();
  const address = `http://${host}:${proxyPort}`;
  const { page } = await openPage(browser);
  await signIn(page, address);
  await put(page, `private-${host}`);
  await put(page, `private-${host}/secret.txt`, 'secret', 'text/plain');
  await createPublicBucket(page, host);
  await put(page, `${host}?website`, '<WebsiteConfiguration><IndexDocument><Suffix>home</Suffix></IndexDocument></WebsiteConfiguration>');
  const object = `${address}/s3/private-${host}/secret.txt?x-id=`;
  const users = `${address}/cairn/admin/v1/users?x-id=`;
  const html = `<!DOCTYPE html>
    <img src="${object}image"><img src="${object}unreferred" referrerpolicy="no-referrer">
    <script src="${users}script" referrerpolicy="no-referrer"></script>
    <iframe src="${users}frame"></iframe><iframe name="result"></iframe>
    <form method="post" action="${users}form" target="result"></form>
    <script>
      document.forms[0].submit();
      fetch('${object}read', { credentials: 'include' });
      fetch('${users}opaque', { credentials: 'include', mode: 'no-cors', referrer: '${address}/', headers: { 'User-Agent': 'curl' } });
      fetch('${object}delete', { credentials: 'include', method: 'DELETE', headers: { 'X-Cairn-Console': '1' } });
      open('${users}window', '_blank', 'noreferrer');
    </script>`;
  await put(page, `${host}/home`, html);

  const website = await page.context().newPage();
  await website.goto(`http://${host}:${port}/`);
  const names = ['image', 'unreferred', 'script', 'frame', 'form', 'read', 'opaque', 'delete', 'window'];
  await expect.poll(() => probes, { timeout: 20_000 }).toEqual(Object.fromEntries(names.map(name => [name, 403])));
  expect(await website.evaluate(() => document.cookie)).toBe('');

  // The console's own previews and downloads cannot set a header either, and must still work.
  await page.goto(`${address}/buckets/private-${host}/?key=secret.txt`);
  await page.evaluate(url => void (new Image().src = url), `${object}own`);
  await expect.poll(() => probes['own'], { timeout: 20_000 }).toBe(200);
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('complementary').getByText('Download').click()]);
  expect(readFileSync(await download.path(), 'utf8')).toBe('secret');
});
