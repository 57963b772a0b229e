// node dev/frames.mjs URL: frames a second while the list of objects at URL scrolls by 120 px a frame, for ten seconds.
// It signs in as CAIRN_ROOT_USER with CAIRN_ROOT_PASSWORD.
import { execSync } from 'node:child_process';
import { chromium } from 'playwright-core';

const url = process.argv[2];
const browser = await chromium.launch({ executablePath: execSync('command -v chromium', { encoding: 'utf8' }).trim() });
const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
await page.request.post(new URL('/cairn/admin/v1/session', url).href, {
  data: { user: process.env.CAIRN_ROOT_USER, password: process.env.CAIRN_ROOT_PASSWORD },
  headers: { 'X-Cairn-Console': '1' },
});
await page.goto(url, { waitUntil: 'networkidle' });
const result = await page.getByRole('grid').evaluate(async grid => {
  let frames = 0;
  for (const start = performance.now(); performance.now() - start < 10_000; frames++) {
    grid.scrollTop += 120;
    await new Promise(requestAnimationFrame);
  }

  return `${frames / 10} frames a second over ${grid.scrollTop} px`;
});
console.log(result);
await browser.close();
