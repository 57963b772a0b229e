import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { findings, openBrowser, openPage, picture, signIn } from './browser.ts';
import { Store } from './nodes.ts';

let store: Store;
let browser: Browser;

beforeAll(async () => {
  [store, browser] = await Promise.all([Store.start(4, 1), openBrowser()]);
});

afterAll(async () => {
  await browser?.close();
  await store?.end();
});

it('signs in where one wanted to go, and out again', async () => {
  const { page, faults } = await openPage(browser);
  await signIn(page, `${store.nodes[0]!.console}/cluster`, undefined, 'wrong');
  await page.getByRole('alert').waitFor();
  await picture(page, 'sign-in-refused');
  await signIn(page, `${store.nodes[0]!.console}/cluster`);
  await page.getByRole('heading', { name: '4 nodes, 4 drives' }).waitFor();
  await page.reload();
  await page.getByRole('heading', { name: '4 nodes, 4 drives' }).waitFor();

  await page.getByRole('button', { name: /^Signed in as/ }).click();
  await page.getByRole('menuitem', { name: 'Sign out' }).click();
  await page.getByLabel('User or access key').waitFor();
  expect(faults).toEqual([]);
});

it.each(['light', 'dark'] as const)('has no finding of axe in %s', async scheme => {
  const { page, faults } = await openPage(browser, { scheme });
  const address = store.nodes[0]!.console;
  await page.goto(address);
  await page.getByLabel('User or access key').waitFor();
  await picture(page, `sign-in-${scheme}`);
  expect(await findings(page)).toEqual([]);
  await signIn(page, address);
  for (const [path, heading] of [
    ['/', 'The store is healthy'],
    ['/metrics', 'Metrics'],
    ['/cluster', '4 nodes'],
    ['/cluster/layout', 'Layout and erasure code'],
    ['/cluster/restart', 'All nodes run'],
  ] as const) {
    await page.goto(address + path);
    await page.getByRole('heading', { level: 1, name: heading }).waitFor();
    for (const width of [1440, 390]) {
      await page.setViewportSize({ width, height: width === 390 ? 844 : 900 });
      await picture(page, `${path.slice(1).replace('/', '-') || 'overview'}-${scheme}-${width}`);
      expect(await findings(page), `${path} at ${width}`).toEqual([]);
    }
  }

  expect(faults).toEqual([]);
});

it('finds a drive by a few letters', async () => {
  const { page } = await openPage(browser);
  await signIn(page, store.nodes[0]!.console);
  await page.getByRole('heading', { level: 1 }).waitFor();
  await page.keyboard.press('Control+k');
  await page.getByRole('combobox').fill(`drive 1 ${store.nodes[2]!.name}`);
  await page.getByRole('option', { selected: true }).waitFor();
  await page.keyboard.press('Enter');
  await page.getByRole('complementary').getByText('Drain this drive').waitFor();
  expect(page.url()).toContain('/cluster?drive=');
});

it('charts the requests of another node, and zooms all charts at once', async () => {
  const { page, faults } = await openPage(browser);
  await fetch(`http://${store.nodes[1]!.name}/refused`);
  await signIn(page, `${store.nodes[0]!.console}/metrics?node=${store.nodes[1]!.name}`);
  const chart = page.getByRole('img', { name: /^Requests: .* highest (?!0\/s)/ });
  await chart.waitFor({ timeout: 60_000 });
  await chart.dragTo(chart, { sourcePosition: { x: 100, y: 50 }, targetPosition: { x: 200, y: 50 } });
  await page.waitForURL(/from=\d+&to=\d+/);
  await page.goBack();
  // That was long before the nodes started: a gap, and not a line of zeros.
  await page.goto(`${page.url()}&from=-3000&to=-2000`);
  await page.getByRole('img', { name: 'Throughput: no data' }).waitFor();
  await page.goBack();
  await page.getByRole('switch', { name: 'Show as tables' }).click();
  await page.getByRole('region', { name: 'Server errors' }).getByRole('cell', { name: '100 %' }).waitFor();
  expect(faults).toEqual([]);
});

it.each([
  ['/', 240_000],
  ['/buckets/any/', 240_000],
  ['/access', 380_000],
  ['/tables', 380_000],
])('loads %s within its budget', async (path, budget) => {
  const { page } = await openPage(browser);
  await signIn(page, store.nodes[0]!.console + path);
  await page.getByRole('navigation', { name: 'Breadcrumb' }).waitFor();
  if (path === '/tables') await page.getByText('Tables are disabled on this node.').waitFor();
  const size = await page.evaluate(async () => {
    await document.fonts.ready;
    const files = performance.getEntriesByType('resource') as PerformanceResourceTiming[];
    return files.filter(f => f.name.includes('/assets/')).reduce((sum, f) => sum + f.encodedBodySize, 0);
  });
  console.log(`${path}: ${size} bytes`);
  expect(size).toBeGreaterThan(50_000);
  expect(size).toBeLessThan(budget);
});

it('tells what a dead node means, and that it is back', async () => {
  const { page } = await openPage(browser);
  await signIn(page, store.nodes[0]!.console);
  await page.getByRole('heading', { level: 1, name: 'The store is healthy' }).waitFor();
  const lost = store.nodes[3]!;
  await lost.kill();
  // Four drives hold each object and three must take a write: one more may not fail.
  await page.getByRole('heading', { level: 1, name: 'One more failure would stop writes' }).waitFor({ timeout: 60_000 });
  await page.getByRole('heading', { level: 3, name: lost.name }).waitFor();
  await picture(page, 'overview-node-away');
  expect(await findings(page)).toEqual([]);
});
