import { ApiError } from '../../api/request';
import { s3, s3Xml, type S3Object, listObjects } from '../../api/s3';
import { escapeXml, type Xml } from '../../api/xml';
import { etagOf, hex, md5 } from '../../api/md5';

const MiB = 1 << 20;
export const PartSize = 16 * MiB;
const MostParts = 10_000;

/** 16 MiB, and more only where a file would have more parts than an upload may. */
export function partSizeOf(size: number): number {
  return Math.max(PartSize, Math.ceil(size / MostParts / MiB) * MiB);
}

/** Some operations tell of a failure after they have begun a successful answer. */
export function checked(xml: Xml): Xml {
  if (xml.name !== 'Error') return xml;
  throw new ApiError(
    500,
    xml.text('Code') ?? 'Unknown',
    xml.text('Message') ?? 'The server could not complete the request.',
    xml.text('RequestId'),
  );
}

/** How a copy names what it copies. */
export function copySource(bucket: string, key: string, version?: string): string {
  const path = `/${encodeURIComponent(bucket)}/${key.split('/').map(encodeURIComponent).join('/')}`;
  return version === undefined ? path : `${path}?versionId=${encodeURIComponent(version)}`;
}

/** What is in a bucket already, asked for keys in ascending order: one request for many of them. */
export class Present {
  private readonly found = new Map<string, S3Object>();
  private from = '';
  private to = '';
  private turn: Promise<unknown> = Promise.resolve();

  constructor(private readonly bucket: string) {}

  find(key: string, signal: AbortSignal): Promise<S3Object | null> {
    const answer = this.turn.then(() => this.read(key, signal));
    this.turn = answer.catch(() => {});
    return answer;
  }

  private async read(key: string, signal: AbortSignal): Promise<S3Object | null> {
    if (key < this.from || key > this.to) {
      this.found.clear();
      // The start itself is not listed, so it must be smaller than the key; few keys are between the two.
      this.from = key.slice(0, -1);
      let next: string | null = null;
      do {
        const page = await listObjects(this.bucket, { isFlat: true, startAfter: this.from, from: next }, signal);
        for (const o of page.objects) this.found.set(o.key, o);
        next = page.next;
        this.to = next === null ? '\uffff' : (page.objects.at(-1)?.key ?? this.from);
      } while (this.to < key);
    }

    return this.found.get(key) ?? null;
  }
}

/** Whether an object has the content of a file. Files that came in parts of another size look different, and are sent again. */
export async function isSame(object: S3Object, file: File): Promise<boolean> {
  if (object.size !== file.size) return false;
  const isInParts = object.etag.includes('-');
  return object.etag === (await etagOf(file, isInParts ? partSizeOf(file.size) : 0));
}

/** Reads the last byte, because a listing also shows objects whose data is lost. Throws only if asking again may help. */
export async function isReadable(bucket: string, object: S3Object, signal: AbortSignal): Promise<boolean> {
  const headers = { 'x-cairn-probe': 'true', ...(object.size === 0 ? {} : { Range: 'bytes=-1' }) };
  try {
    await (await s3('GET', bucket, object.key, {}, { signal, headers })).arrayBuffer();
    return true;
  } catch (e) {
    signal.throwIfAborted();
    if (e instanceof ApiError && (e.isOffline || e.status === 401 || e.status === 429 || e.code === 'SlowDown')) throw e;
    return false;
  }
}

/** Only a few uploads are unfinished at a time, and a forgotten one merely starts again. */
const MostRemembered = 1000;

const storageKey = (user: string) => `cairn-uploads ${user}`;

/** The IDs of the multipart uploads that a user began in this browser, newest first. */
function readOwnUploads(user: string): string[] {
  try {
    return localStorage.getItem(storageKey(user))?.split('\n') ?? [];
  } catch {
    return [];
  }
}

function rememberUpload(user: string, id: string): void {
  try {
    localStorage.setItem(storageKey(user), [id, ...readOwnUploads(user)].slice(0, MostRemembered).join('\n'));
  } catch {
    // Without storage, an interrupted file is uploaded from its start.
  }
}

export interface Begun {
  id: string;
  /** ETags of the parts that are there, by their number. */
  parts: Map<number, string>;
}

/**
 * An unfinished upload of this key that the user began in this browser, with those of its parts that are also parts of the file.
 * The upload of another client may still be running, and would give the object that client's ACL, tags and metadata.
 */
export async function findBegun(user: string, bucket: string, key: string, file: File, signal: AbortSignal): Promise<Begun | null> {
  const own = readOwnUploads(user);
  const list = await s3Xml('GET', bucket, '', { uploads: '', prefix: key, 'max-uploads': 100 }, { signal });
  const id =
    list
      .all('Upload')
      .filter(u => u.text('Key') === key && own.includes(u.text('UploadId')!))
      .at(-1)
      ?.text('UploadId') ?? null;
  if (id === null) return null;
  const parts = new Map<number, string>();
  const size = partSizeOf(file.size);
  for (let marker: string | null = null; ;) {
    const page = await s3Xml('GET', bucket, key, { uploadId: id, 'part-number-marker': marker }, { signal });
    for (const part of page.all('Part')) {
      const number = part.number('PartNumber');
      const slice = file.slice((number - 1) * size, number * size);
      const etag = (part.text('ETag') ?? '').replace(/"/g, '');
      if (slice.size === part.number('Size') && etag === hex(await md5(slice))) parts.set(number, etag);
      signal.throwIfAborted();
    }

    if (!page.isTrue('IsTruncated')) return { id, parts };
    marker = page.text('NextPartNumberMarker');
  }
}

export async function begin(user: string, bucket: string, key: string, file: File, signal: AbortSignal): Promise<Begun> {
  const xml = await s3Xml('POST', bucket, key, { uploads: '' }, { signal, headers: typeOf(file) });
  const id = xml.text('UploadId')!;
  rememberUpload(user, id);
  return { id, parts: new Map() };
}

export async function complete(bucket: string, key: string, upload: Begun, signal: AbortSignal): Promise<void> {
  const parts = [...upload.parts]
    .sort(([a], [b]) => a - b)
    .map(([number, etag]) => `<Part><PartNumber>${number}</PartNumber><ETag>${escapeXml(etag)}</ETag></Part>`);
  checked(
    await s3Xml(
      'POST',
      bucket,
      key,
      { uploadId: upload.id },
      {
        signal,
        body: `<CompleteMultipartUpload xmlns="http://s3.amazonaws.com/doc/2006-03-01/">${parts.join('')}</CompleteMultipartUpload>`,
      },
    ),
  );
}

export async function putPart(
  bucket: string,
  key: string,
  id: string,
  number: number,
  body: Blob,
  signal: AbortSignal,
): Promise<string> {
  const response = await s3('PUT', bucket, key, { partNumber: number, uploadId: id }, { body, signal });
  return (response.headers.get('ETag') ?? '').replace(/"/g, '');
}

export async function putFile(bucket: string, key: string, file: File, signal: AbortSignal): Promise<void> {
  await s3('PUT', bucket, key, {}, { body: file, signal, headers: typeOf(file) });
}

const typeOf = (file: File) => ({ 'Content-Type': file.type || 'application/octet-stream' });
