import { expect, it } from 'vitest';
import { statementFor } from './query';

it.each([
  ['logs/a.parquet', '', "'s3://b/logs/a.parquet'"],
  ['A.CSV.gz', 'application/json', "'s3://b/A.CSV.gz'"],
  ["it's; -- 100%.jsonl", '', "'s3://b/it''s; -- 100%.jsonl'"],
  ['report [1].tsv', '', "'s3://b/report [[]1].tsv'"],
  ['**/why?.json', '', "'s3://b/[*][*]/why[?].json'"],
  ["a\\'\r.csv", '', String.raw`E's3://b/a\\''\r.csv'`],
  ['export', 'text/csv; charset=utf-8', "read_csv('s3://b/export')"],
])('names only the object %j', (key, type, source) => {
  expect(statementFor('b', key, type)).toBe(`SELECT *\nFROM ${source}\nLIMIT 100`);
});

it.each(['a.pdf', 'csv', 'a.csv/', 'a.csv.zip'])('has no statement for %j', key => {
  expect(statementFor('b', key, 'application/octet-stream')).toBeNull();
});
