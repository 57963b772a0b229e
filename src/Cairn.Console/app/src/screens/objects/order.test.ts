import { expect, test } from 'vitest';
import { readOrder, sorted } from './order';

const rows = [
  { key: 'a', isFolder: false, size: 9, changed: '2026-03-01T00:00:00Z' },
  { key: 'b/', isFolder: true, size: 0, changed: '' },
  { key: 'c', isFolder: false, size: 100, changed: '2026-01-01T00:00:00Z' },
  { key: 'd', isFolder: false, size: 9, changed: '2026-02-01T00:00:00.500Z' },
];

test.each([
  ['-size', 'b/ c a d'],
  ['size', 'b/ a d c'],
  ['-changed', 'b/ a d c'],
  ['changed', 'b/ c d a'],
])('the order %s keeps folders in front and equal rows by name', (order, keys) => {
  expect(sorted(rows, readOrder(order)!).map(r => r.key).join(' ')).toBe(keys);
});
