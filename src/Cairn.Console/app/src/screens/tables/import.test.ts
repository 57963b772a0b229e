import { expect, it } from 'vitest';
import { normalizeName, suggestName, withType } from './import';

it.each([
  ['Umsätze Köln (1).CSV', 'umsatze_koln_1'],
  ['2026.01.xlsx', 'data_2026_01'],
  ['売上.json', 'data'],
  ['pg_dump.tsv', 'data_pg_dump'],
  ['sales.csv', 'sales_3'],
  [`${'a'.repeat(99)}.csv`, 'a'.repeat(58)],
])('suggests a table name for %j', (file, name) => {
  expect(suggestName(file, ['sales', 'sales_2'])).toBe(name);
});

it('recognizes other spellings of a table name', () => {
  expect([' Default.Sales', 'default.a.b'].map(normalizeName)).toEqual(['sales', 'default.a.b']);
});

it('changes the type of one column and keeps the others', () => {
  expect(withType('', 'zip', 'string')).toBe('zip:string');
  expect(withType('zip : long; price:decimal(10,2);', 'zip', 'string')).toBe('zip:string;price:decimal(10,2)');
});
