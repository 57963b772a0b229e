import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { s3, s3Path } from '../../api/s3';
import { bytes } from '../../format';
import css from './Details.module.css';

export type Kind = 'image' | 'video' | 'audio' | 'pdf' | 'text' | 'table' | 'none';

const Endings: Record<Exclude<Kind, 'none'>, string> = {
  image: 'jpg jpeg png gif webp avif bmp ico',
  video: 'mp4 webm mov m4v',
  audio: 'mp3 ogg wav flac m4a opus',
  pdf: 'pdf',
  table: 'csv tsv',
  // HTML and SVG are shown as text: they could hold scripts.
  text: 'txt md log json jsonl yaml yml toml ini conf xml html htm svg css js ts py sh sql cs java go rs c h cpp',
};

/** By its name, as lists do not tell the type. */
export function kindOf(name: string): Kind {
  const ending = name.slice(name.lastIndexOf('.') + 1).toLowerCase();
  return (Object.keys(Endings) as Exclude<Kind, 'none'>[]).find(k => Endings[k].split(' ').includes(ending)) ?? 'none';
}

/** What is shown of a text. */
const MostText = 64 * 1024;
const MostRows = 200;

/** Browsers decode a whole picture before they show it small. */
const MostImage = 64 * 1024 * 1024;

export function Preview({
  bucket,
  objectKey,
  version,
  size,
}: {
  bucket: string;
  objectKey: string;
  version: string | null;
  size: number;
}) {
  const [isBroken, setBroken] = useState(false);
  const kind = kindOf(objectKey);
  if (isBroken || size === 0 || kind === 'none' || (kind === 'image' && size > MostImage)) return null;
  const address = s3Path(bucket, objectKey, { versionId: version });
  if (kind === 'image') return <img src={address} alt="" className={css.picture} onError={() => setBroken(true)} />;
  if (kind === 'video')
    return <video src={address} controls preload="metadata" className={css.picture} onError={() => setBroken(true)} />;
  if (kind === 'audio')
    return <audio src={address} controls preload="metadata" className={css.sound} onError={() => setBroken(true)} />;
  if (kind === 'pdf') return <iframe src={address} title="PDF preview" className={css.document} />;
  return <Text bucket={bucket} objectKey={objectKey} version={version} size={size} isTable={kind === 'table'} />;
}

function Text({
  bucket,
  objectKey,
  version,
  size,
  isTable,
}: {
  bucket: string;
  objectKey: string;
  version: string | null;
  size: number;
  isTable: boolean;
}) {
  const text = useQuery({
    queryKey: ['object', bucket, objectKey, 'text', version],
    queryFn: async ({ signal }) =>
      (
        await s3('GET', bucket, objectKey, { versionId: version }, { signal, headers: { Range: `bytes=0-${MostText - 1}` } })
      ).text(),
  });
  if (text.data === undefined) return null;
  return (
    <div className={css.text} tabIndex={0} role="region" aria-label="Content preview">
      {isTable ? <Rows text={text.data} isTabbed={objectKey.endsWith('.tsv')} /> : <pre>{text.data}</pre>}
      {size > MostText && <p className="note">Showing the first {bytes(MostText)}</p>}
    </div>
  );
}

function Rows({ text, isTabbed }: { text: string; isTabbed: boolean }) {
  const [head = [], ...rows] = readCsv(text, isTabbed ? '\t' : ',', MostRows + 1);
  return (
    <table>
      <thead>
        <tr>
          {head.map((c, i) => (
            <th key={i}>{c}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((r, i) => (
          <tr key={i}>
            {r.map((c, j) => (
              <td key={j}>{c}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** Cells of a table as text: with quotes around those that hold a separator, a quote or a line break. */
export function readCsv(text: string, separator: string, most: number): string[][] {
  const rows: string[][] = [];
  let row: string[] = [];
  let cell = '';
  let isQuoted = false;
  for (let i = 0; i < text.length && rows.length < most; i++) {
    const c = text[i]!;
    if (isQuoted) {
      if (c !== '"') cell += c;
      else if (text[i + 1] === '"') cell += text[++i];
      else isQuoted = false;
    } else if (c === '"' && cell === '') {
      isQuoted = true;
    } else if (c === separator) {
      row.push(cell);
      cell = '';
    } else if (c === '\n') {
      rows.push([...row, cell.replace(/\r$/, '')]);
      [row, cell] = [[], ''];
    } else {
      cell += c;
    }
  }

  if (rows.length < most && (row.length > 0 || cell !== '')) rows.push([...row, cell]);
  return rows;
}
