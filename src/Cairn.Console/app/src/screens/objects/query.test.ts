import { expect, it } from 'vitest';
import { statementFor } from './query';

it.each([
  ['logs/a.parquet', '', "'s3://b/logs/a.parquet'"],
  ['A.CSV.gz', 'application/json', "'s3://b/A.CSV.gz'"],
  ["it's; -- 100%.jsonl", '', "'s3://b/it''s; -- 100%.jsonl'"],
  ['report [1].tsv', '', "read_csv('s3://b/report [1].tsv', glob = false)"],
  ['*.json', '', "read_json('s3://b/*.json', glob = false)"],
  ['why?.parquet', '', "read_parquet('s3://b/why?.parquet', glob = false)"],
  ["a\\'\r.csv", '', String.raw`read_csv(E's3://b/a\\''\r.csv', glob = false)`],
  ['export', 'text/csv; charset=utf-8', "read_csv('s3://b/export', glob = false)"],
])('names only the object %j', (key, type, source) => {
  expect(statementFor('b', key, type)).toBe(`SELECT *\nFROM ${source}\nLIMIT 100`);
});

it.each(['a.pdf', 'csv', 'a.csv/', 'a.csv.zip'])('has no statement for %j', key => {
  expect(statementFor('b', key, 'application/octet-stream')).toBeNull();
});
