import { expect, it } from 'vitest';
import { conditionsOf, inventorySql, readFilter } from './filter';

const filterOf = (query: string) => readFilter(new URLSearchParams(query));

it.each([
  ['find=LEASE', true],
  ['find=docs', false],
  ['extension=*.pdf', true],
  ['extension=df', false],
  ['over=9.999999&under=10.000001', true],
  ['over=10', false],
  ['under=10', false],
  ['since=2026-01-31&until=2026-01-31', true],
  ['since=2026-02-01', false],
  ['until=2026-01-30', false],
])('tests a listed object against %s', (query, isMatch) => {
  const object = { key: 'docs/Lease.PDF', size: 10_000_000, changed: new Date(2026, 0, 31, 23, 59).toISOString() };
  expect(conditionsOf(filterOf(query), 'docs/').every(condition => condition.test(object))).toBe(isMatch);
});

it('quotes every text, and counts the prefix in characters as SQL does', () => {
  const sql = inventorySql('b', "😀'/", filterOf("find=it's&extension=p'f&tag=a'=b=c"));
  expect(sql).toContain("bucket_inventory('b', '😀''/')");
  expect(sql).toContain("contains(lower(substr(key, 4)), lower('it''s'))");
  expect(sql).toContain("'.p''f'");
  expect(sql).toContain("(object_tags['a'''] = 'b=c' OR object_tags['a''=b'] = 'c' OR map_contains(object_tags, 'a''=b=c'))");
});

it('asks for tags only if the search needs them', () => {
  expect(inventorySql('b', '', filterOf('find=a'))).not.toContain('object_tags');
  expect(filterOf('by=tag&find=a')).toMatchObject({ find: '', tag: 'a' });
});

it.each(['over=1 OR true', 'under=-1', 'over=1e99', 'since=yesterday', 'until=2026-02-30'])('rejects %s', query => {
  expect(() => inventorySql('b', '', filterOf(query))).toThrow(/is not a (size|date)/);
});
