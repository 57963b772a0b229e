import { expect, test } from 'vitest';
import { ApiError } from '../../api/request';
import { restartInTurn, type Means } from './rolling';

/** Nodes that take three seconds to come back, and whose drives then catch up for two more. */
function cluster(broken?: string) {
  let now = 0;
  const left = new Map<string, number>();
  const since = (node: string) => (node === broken && left.has(node) ? 0 : now - (left.get(node) ?? -Infinity));
  const stop = new AbortController();
  const means: Means = {
    ask: async () => {
      if (since('c') < 3000) throw new ApiError(0, 'NoAnswer', '');
      const there = ['a', 'b', 'c'].filter(n => since(n) >= 3000);
      const isHealing = there.some(n => since(n) < 5000);
      const instances = Object.fromEntries(there.map(n => [n, left.has(n) ? 'new' : 'old']));
      return { instances, waitsFor: isHealing ? ['Healing.'] : [], asOf: '', isVerified: true };
    },
    restart: async node => (left.set(node, now), { instance: 'old' }),
    pause: async () => void (now += 1000),
    now: () => now,
    tell: () => {},
    signal: stop.signal,
  };
  return { means, left, stop };
}

test('each node goes when the one before is back and healed, also the one that serves the page', async () => {
  const { means, left } = cluster();
  await restartInTurn(['a', 'b', 'c'], means);
  expect([...left]).toEqual([['a', 0], ['b', 5000], ['c', 10_000]]);
  expect(means.now()).toBe(15_000);
});

test('a node that does not come back ends it, and the others are left alone', async () => {
  const { means, left } = cluster('b');
  await expect(restartInTurn(['a', 'b', 'c'], means)).rejects.toThrow('b did not come back');
  expect([...left.keys()]).toEqual(['a', 'b']);
});

test('no further node goes after a stop', async () => {
  const { means, left, stop } = cluster();
  await expect(restartInTurn(['a', 'b', 'c'], { ...means, tell: () => stop.abort() })).rejects.toThrow();
  expect([...left.keys()]).toEqual(['a']);
});
