import { expect, test } from 'vitest';
import { before, stopsOf } from './outline';

const labels = (...names: string[]) => stopsOf('p/', ['p/', ...names.map(n => `p/${n}`)]).map(s => s.label);

test('names with dates are labelled by day, or by month over several years', () => {
  expect(labels('20260815-1.jpg', '20260901-1.jpg')).toEqual(['Start', '15 Aug', '1 Sep']);
  expect(labels('log-2025-12-01', 'log-2026-01-01')).toEqual(['Start', '2025-12', '2026-01']);
});

test('other names are labelled from where they differ, and a subfolder is one place', () => {
  expect(labels('customer-anderson', 'customer-martinez')).toEqual(['Start', 'anderso', 'martine']);
  expect(labels('a/1', 'a/2', 'b/1')).toEqual(['Start', 'a/', 'b/']);
});

test('the rail has room for its places, and a small folder has none', () => {
  expect(labels(...Array.from({ length: 199 }, (_, i) => `${1000 + i}`))).toHaveLength(20);
  expect(labels()).toEqual([]);
});

test('a jump never cuts a character in half', () => expect(before({ name: 'a😀', label: '' })).toBe('a'));
