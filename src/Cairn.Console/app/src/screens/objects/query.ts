import { literal } from '../../sql';

const Formats = [
  { reader: 'read_csv', extension: /\.[ct]sv(\.gz|\.zst)?$/i, type: /^text\/(csv|tab-separated-values)\s*(;|$)/i },
  { reader: 'read_json', extension: /\.(jsonl?|ndjson)(\.gz|\.zst)?$/i, type: /^application\/(jsonl?|x-ndjson)\s*(;|$)/i },
  { reader: 'read_parquet', extension: /\.parquet$/i, type: /^application\/(vnd\.apache\.|x-)parquet\s*(;|$)/i },
];

/** Returns a statement for the first rows of exactly this object, or null if it is not CSV, JSON or Parquet. */
export function statementFor(bucket: string, key: string, contentType = ''): string | null {
  const byName = Formats.find(format => format.extension.test(key));
  const format = byName ?? Formats.find(format => format.type.test(contentType));
  if (format === undefined) return null;

  // Brackets make a wildcard stand for itself.
  const url = literal(`s3://${bucket}/${key.replace(/[*?[]/g, '[$&]')}`);
  return `SELECT *\nFROM ${byName === undefined ? `${format.reader}(${url})` : url}\nLIMIT 100`;
}
