// node dev/frames.mjs URL: frames a second of the list of objects at URL, such as http://127.0.0.1:9001/buckets/photos/.
// It signs in as CAIRN_ROOT_USER with CAIRN_ROOT_PASSWORD. The page comes from the node; a stand-in answers its listings with a
// million objects, so the bucket may be empty.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { getPriority, setPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { chromium } from 'playwright-core';

const [Objects, Part] = [1_000_000, 1000];

function listing(from) {
  const entries = Array.from({ length: Part }, (_, i) => {
    const n = from + i;
    const changed = new Date(Date.UTC(2026, 0, 1) + n * 25_000).toISOString();
    const key = `${changed.replace(/\D/g, '').slice(0, 14)}-cam${n % 6}.jpg`;
    return `<Contents><Key>${key}</Key><LastModified>${changed}</LastModified><ETag>"0"</ETag><Size>${(n * 7919) % 9e6}</Size></Contents>`;
  });
  const isTruncated = from + Part < Objects;
  const next = isTruncated ? `<NextContinuationToken>${from + Part}</NextContinuationToken>` : '';
  return `<ListBucketResult><IsTruncated>${isTruncated}</IsTruncated>${entries.join('')}${next}</ListBucketResult>`;
}

const url = process.argv[2];

// Playwright would start it in a session of its own, where Linux ignores the priority that `nice` gave this script.
const profile = mkdtempSync(join(tmpdir(), 'cairn-frames-'));
const flags = ['--headless', '--disable-gpu', '--no-sandbox', '--disable-background-networking', '--remote-debugging-port=0'];
const child = spawn('chromium', [...flags, '--disable-component-update', `--user-data-dir=${profile}`]);
process.on('exit', () => child.kill());
const address = await new Promise(found =>
  child.stderr.on('data', text => String(text).includes('ws://') && found(String(text).match(/ws:\S+/)[0])),
);
const browser = await chromium.connectOverCDP(address);
const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
await page.request.post(new URL('/cairn/admin/v1/session', url).href, {
  data: { user: process.env.CAIRN_ROOT_USER, password: process.env.CAIRN_ROOT_PASSWORD },
  headers: { 'X-Cairn-Console': '1' },
});
await page.route(/list-type=2/, route => {
  const from = Number(new URL(route.request().url()).searchParams.get('continuation-token'));
  return route.fulfill({ contentType: 'application/xml', body: listing(from) });
});
await page.goto(url);
const grid = page.getByRole('grid');
await grid.waitFor();

// Chromium sets the priorities of its threads itself, and so undoes `nice`.
if (getPriority() < 0) {
  const { processInfo } = await (await browser.newBrowserCDPSession()).send('SystemInfo.getProcessInfo');
  for (const thread of processInfo.flatMap(({ id }) => readdirSync(`/proc/${id}/task`))) setPriority(Number(thread), getPriority());
}

/** Scrolls by 120 px a frame for ten seconds, as a wheel that is held down does. */
const scroll = () =>
  grid.evaluate(async grid => {
    const place = () => Number(grid.querySelector('[aria-rowindex]').ariaRowIndex);
    const first = place();
    let frames = 0;
    for (const start = performance.now(); performance.now() - start < 10_000; frames++) {
      grid.scrollTop += 120;
      await new Promise(requestAnimationFrame);
    }

    return { frames, rows: `from row ${first} to ${place()} of ${grid.ariaRowCount}` };
  });

// Processor time depends far less on what else the machine does than frames a second do.
const tools = await page.context().newCDPSession(page);
await tools.send('Performance.enable', { timeDomain: 'threadTicks' });
const readSeconds = async () => (await tools.send('Performance.getMetrics')).metrics.find(m => m.name === 'ThreadTime').value;

async function measure() {
  const before = await readSeconds();
  const { frames, rows } = await scroll();
  const cost = (1000 * ((await readSeconds()) - before)) / frames;
  return `${frames / 10} frames a second ${rows}, ${cost.toFixed(1)} ms of the main thread for each`;
}

console.log(`While parts are read: ${await measure()}`);
await grid.evaluate(async (grid, rows) => {
  while (Number(grid.ariaRowCount) < rows) {
    grid.dispatchEvent(new KeyboardEvent('keydown', { key: 'End', bubbles: true }));
    await new Promise(then => setTimeout(then, 10));
  }

  grid.scrollTop = grid.scrollHeight / 2;
  await new Promise(then => setTimeout(then, 1000));
}, Objects);
for (let run = 0; run < 3; run++) console.log(`With all rows read: ${await measure()}`);
await browser.close();
child.kill();
await once(child, 'exit');
rmSync(profile, { recursive: true, force: true, maxRetries: 5 });
