import { expect, it } from 'vitest';
import { readRows, writerOf } from './rows';
import { drawingOf, ticksOf } from './series';
import { firstRowsOf, isChange, mentionsOf, placeOf, quoted, withMoment } from './statement';

it('keeps every digit, the order of columns, and nested values as text', () => {
  const json = '[{"b":9007199254740993,"1":"a\\",:}","c":{"d":[1.10,18446744073709551615]},"__proto__":null},{"b":"null"}]';
  expect(readRows(json)).toEqual([['9007199254740993', 'a",:}', '{"d":[1.10,18446744073709551615]}', null], ['null']]);
  expect(readRows('[]')).toEqual([]);
});

it('groups the digits of amounts, and not of ids and years', () => {
  const shown = (name: string, text: string) => writerOf({ name, type: 'DOUBLE' }, [text])(text);
  expect([shown('n', '-123456.78901'), shown('user_id', '123456'), shown('year', '2026')]).toEqual(['-123,456.78901', '123456', '2026']);
});

it.each([
  ['select * from t', 'select * from t AT (VERSION => 7)'],
  ['FROM "T" a JOIN t AS b ON true', 'FROM "T" a AT (VERSION => 7) JOIN t AS b AT (VERSION => 7) ON true'],
  ["select 'from t' -- from t\nfrom t where x", "select 'from t' -- from t\nfrom t AT (VERSION => 7) where x"],
  ['from other.t, t2', 'from other.t, t2'],
])('puts a snapshot into %j, and takes it out again', (now, then) => {
  expect(withMoment(now, 't', '7')).toBe(then);
  expect(withMoment(then, 't', '')).toBe(now);
});

it('reads the snapshot of a statement, and whether it changes rows', () => {
  const sql = "from a.t at (version => 9007199254740993) join u AT (TIMESTAMP => '2026-01-01')";
  expect(mentionsOf(sql, ['a.t', 'u']).map(m => m.moment)).toEqual(['9007199254740993', 'other']);
  expect(['/* a\nb */ -- c\n DELETE FROM t', '-- delete\nselect 1'].map(isChange)).toEqual([true, false]);
  expect(['insert into t values (1)', 'DROP TABLE t', 'show tables'].map(isChange)).toEqual([true, true, false]);
  expect(['city', 'order', 'a"b'].map(quoted)).toEqual(['city', '"order"', '"a""b"']);
});

it.each([
  ["select 'äää😀' as a, nope from t", 'Binder error', 20, 'nope'],
  ["select 'äää😀' as a, b c d", 'Parser error', 24, 'd'],
  ['select    1,\n\n  nope from t AT (VERSION => 1)', 'Binder error: column "nope" not found', 10, 'nope'],
])('finds the mistake in %j', (sql, message, position, word) => {
  const { from, to } = placeOf(sql, message, position)!;
  expect(sql.slice(from, to)).toBe(word);
});

it('quotes a nested namespace as one name, and finds its table again', () => {
  expect(firstRowsOf('a.b.t')).toContain('FROM "a.b".t');
  expect(mentionsOf(firstRowsOf('a.b.t'), ['a.b.t'])).toHaveLength(1);
});

it('says when a chart adds up, and when it is a sample', () => {
  const columns = (type: string) => [
    { name: 'x', type },
    { name: 'y', type: 'BIGINT' },
  ];
  const bars = drawingOf(columns('VARCHAR'), [['a', '1'], ['b', null], ['a', '2']], 1, false);
  expect(bars).toMatchObject({ title: 'sum of y by x', labels: ['a'], sample: '', series: [{ points: [{ y: 3 }] }] });
  const line = drawingOf(columns('BIGINT'), Array.from({ length: 5001 }, (_, i) => [`${i}`, '1']), 1, false);
  expect([line.kind, line.series[0]!.points.length, line.sample]).toEqual(['lines', 5000, 'The chart shows only the first 5,000 rows.']);
  expect([ticksOf(-3, 14), ticksOf(0, 0)]).toEqual([[-5, 0, 5, 10, 15], [0, 0.5]]);
});
