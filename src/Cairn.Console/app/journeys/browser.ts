import { existsSync, mkdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { delimiter, join, resolve } from 'node:path';
import { chromium, type Browser, type Page } from 'playwright-core';
import { onTestFailed } from 'vitest';
import { password, user } from './nodes.ts';

const axe = createRequire(import.meta.url).resolve('axe-core/axe.min.js');
const pictures = process.env['CAIRN_PICTURES'];
const failures = resolve(import.meta.dirname, '../../../../artifacts/journeys');

/** The options that `page.request` needs to use the page's session. */
export const asConsole = { headers: { 'X-Cairn-Console': '1' } };

/** Chromium as the machine has it: CHROMIUM names it, or it is on the path. */
export function openBrowser(args: string[] = []): Promise<Browser> {
  const places = (process.env['PATH'] ?? '')
    .split(delimiter)
    .flatMap(p => ['chromium', 'chromium-browser', 'google-chrome'].map(n => join(p, n)));
  const found = process.env['CHROMIUM'] ?? places.find(existsSync);
  if (found === undefined) throw new Error('Chromium is missing; install it or name it in CHROMIUM');
  return chromium.launch({ executablePath: found, args });
}

/** A page in which any script error, refused file or request to another host fails the journey. */
export async function openPage(browser: Browser, options: { width?: number; height?: number; scheme?: 'light' | 'dark' } = {}) {
  const context = await browser.newContext({
    viewport: { width: options.width ?? 1440, height: options.height ?? 900 },
    colorScheme: options.scheme ?? 'light',
  });
  const page = await context.newPage();
  page.setDefaultTimeout(20_000);
  const faults: string[] = [];
  onTestFailed(async ({ task }) => {
    const file = join(failures, `${task.name.replace(/\W+/g, '-')}.png`);
    await page.screenshot({ path: file });
    console.error(`${page.url()} looked like ${file}`, faults);
  });
  page.on('pageerror', e => faults.push(e.message));
  // The browser reports refusals of the server, too, and those may be wanted.
  page.on('console', m => {
    if (m.type() === 'error' && !m.text().startsWith('Failed to load resource')) faults.push(m.text());
  });
  page.on('request', r => {
    const { protocol, hostname } = new URL(r.url());
    if (protocol.startsWith('http') && hostname !== '127.0.0.1') faults.push(`asked another host: ${r.url()}`);
  });
  return { page, faults };
}

export async function signIn(page: Page, address: string, name = user, secret = password): Promise<void> {
  await page.goto(address);
  await page.getByLabel('User or access key').fill(name);
  await page.getByLabel('Password or secret key').fill(secret);
  await page.getByRole('button', { name: 'Sign in' }).click();
  // Whoever goes to another address before the answer stays signed out.
  await page.getByRole('navigation', { name: 'Main menu' }).or(page.getByRole('alert')).first().waitFor();
}

/** What axe finds on the page as it stands, in a line each. */
export async function findings(page: Page): Promise<string[]> {
  // As a file, not as an inline script: the page's policy holds for tests, too.
  await page.evaluate(await import('node:fs/promises').then(fs => fs.readFile(axe, 'utf8')));
  return page.evaluate(async () => {
    const { violations } = await (window as unknown as { axe: typeof import('axe-core') }).axe.run(document, {
      runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'],
    });
    return violations.flatMap(v => v.nodes.map(n => `${v.id}: ${n.html.slice(0, 160)} ${n.failureSummary ?? ''}`));
  });
}

/** Keeps a picture of the page where CAIRN_PICTURES names a folder. */
export async function picture(page: Page, name: string): Promise<void> {
  if (pictures === undefined) return;
  mkdirSync(pictures, { recursive: true });
  await page.screenshot({ path: resolve(pictures, `${name}.png`) });
}
