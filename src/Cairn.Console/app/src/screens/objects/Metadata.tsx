import { time, utc } from '../../format';
import { Facts } from '../../parts/Panel';
import { TagEditor } from '../buckets/TagEditor';
import { copyObject } from './copy';
import { useOverwrite } from './useOverwrite';
import css from './Details.module.css';

/** Headers that come with an object as they were stored; all others are entries of its users. */
const Headings = ['Content-Type', 'Cache-Control', 'Content-Disposition', 'Content-Encoding', 'Content-Language', 'Expires'];
const Prefix = 'x-amz-meta-';

/** S3 allows 2 KiB of names and values. */
const Most = 40;

export function readMetadata(headers: Headers): [string, string][] {
  return [
    ...Headings.filter(name => headers.has(name)).map((name): [string, string] => [name, headers.get(name)!]),
    ...[...headers]
      .filter(([name]) => name.startsWith(Prefix))
      .map(([name, value]): [string, string] => [name.slice(Prefix.length), value]),
  ];
}

/** Headers of a request that stores these entries. */
export function metadataHeaders(entries: [string, string][]): Record<string, string> {
  return Object.fromEntries(
    entries.map(([name, value]) => {
      const heading = Headings.find(h => h.toLowerCase() === name.trim().toLowerCase());
      if (!/^[\w.-]+$/.test(name.trim()))
        throw new Error(`“${name}” can contain only letters, digits, hyphens, dots and underscores.`);
      if (!/^[\x20-\x7e]*$/.test(value)) throw new Error(`The value of ${name} can contain only ASCII characters.`);
      return [heading ?? Prefix + name.trim().toLowerCase(), value];
    }),
  );
}

export function Metadata({
  bucket,
  objectKey,
  version,
  headers,
  onChanged,
}: {
  bucket: string;
  objectKey: string;
  version: string | null;
  headers: Headers;
  onChanged: () => void;
}) {
  const until = headers.get('x-amz-object-lock-retain-until-date');
  const encryption = headers.get('x-amz-server-side-encryption');
  const storageClass = headers.get('x-amz-storage-class');
  const entries = readMetadata(headers);
  const { overwrite, dialog } = useOverwrite(bucket, objectKey, 'Save the metadata?', 'Save metadata');
  const copy = async (metadata: Record<string, string>) => {
    const isRetained = until !== null && Date.parse(until) > Date.now();
    const locks = [...headers].filter(([name]) => name.startsWith(isRetained ? 'x-amz-object-lock-' : 'x-amz-object-lock-legal-hold'));
    // S3 changes metadata by copying an object onto itself.
    await copyObject(bucket, { key: objectKey }, objectKey, {
      ...Object.fromEntries(locks),
      ...metadata,
      'x-amz-metadata-directive': 'REPLACE',
      'x-amz-copy-source-if-match': headers.get('etag')!,
    });
    onChanged();
  };
  const save = (next: [string, string][]) => {
    const metadata = metadataHeaders(next);
    return overwrite(headers.get('x-amz-version-id') ?? 'null', () => copy(metadata));
  };

  return (
    <>
      <section className={css.section}>
        <h3>Metadata</h3>
        {version === null ? <TagEditor what="metadata" tags={entries} most={Most} onSave={save} /> : <Facts items={entries} />}
      </section>
      <section className={css.section}>
        <h3>Storage</h3>
        <Facts
          items={[
            ['Last modified', <span title={utc(headers.get('Last-Modified') ?? '')}>{time(headers.get('Last-Modified') ?? '')}</span>],
            ['ETag', <code>{(headers.get('ETag') ?? '').replace(/"/g, '')}</code>],
            ['Encryption', encryption === null ? 'none' : encryption === 'AES256' ? 'SSE-S3' : encryption],
            ['Storage class', storageClass],
            ['Locked until', until && <span title={utc(until)}>{time(until)}</span>],
            ['Legal hold', headers.get('x-amz-object-lock-legal-hold') === 'ON' && 'on'],
          ]}
        />
      </section>
      {dialog}
    </>
  );
}
