import { Root } from '../root';
import { md5Of } from './md5';
import { ApiError, query, retryAfter, send } from './request';
import { escapeXml, Xml } from './xml';

export interface Bucket {
  name: string;
  created: string;
}

export interface S3Object {
  key: string;
  size: number;
  changed: string;
  etag: string;
}

export interface ObjectPage {
  /** What S3 calls common prefixes: each ends with a slash. */
  folders: string[];
  objects: S3Object[];
  /** For the next page; null: this was the last one. */
  next: string | null;
}

export interface Version {
  key: string;
  version: string;
  isLatest: boolean;
  isDeleteMarker: boolean;
  size: number;
  changed: string;
  etag: string;
}

export interface VersionPage {
  versions: Version[];
  next: { key: string; version: string } | null;
}

type Query = Record<string, string | number | boolean | null | undefined>;

/**
 * The address of a bucket or an object below the console's port. Browsers resolve the segments `.` and `..` before they
 * send anything, encoded or not, so a key that has one cannot be asked for.
 */
export function s3Path(bucket: string, key = '', values: Query = {}): string {
  const segments = key.split('/');
  if (segments.some(s => s === '.' || s === '..')) {
    throw new ApiError(
      400,
      'KeyNotReachable',
      'Browsers cannot request a key with “.” or “..” between slashes. Use the cairn or aws command instead.',
    );
  }

  const path =
    bucket === '' ? '' : `${encodeURIComponent(bucket)}${key === '' ? '' : `/${segments.map(encodeURIComponent).join('/')}`}`;
  return `${Root}/s3/${path}${query(values)}`;
}

export async function readError(response: Response): Promise<ApiError> {
  const id = response.headers.get('x-amz-request-id');
  const text = await response.text().catch(() => '');
  try {
    const xml = Xml.read(text);
    return new ApiError(
      response.status,
      xml.text('Code') ?? 'Unknown',
      xml.text('Message') ?? response.statusText,
      xml.text('RequestId') ?? id,
      retryAfter(response),
    );
  } catch {
    // HEAD has no body, so only the status tells.
    const message =
      response.status === 404
        ? 'The object does not exist.'
        : response.status === 403
          ? 'You do not have permission to do this.'
          : `The server returned status ${response.status} with no error message.`;
    return new ApiError(response.status, response.status === 404 ? 'NotFound' : 'Unknown', message, id, retryAfter(response));
  }
}

/** Any S3 request. Failures are {@link ApiError}. */
export async function s3(
  method: string,
  bucket: string,
  key: string,
  values: Query = {},
  init: RequestInit = {},
): Promise<Response> {
  return send(method, s3Path(bucket, key, values), init, readError);
}

/** A request that answers XML. */
export async function s3Xml(
  method: string,
  bucket: string,
  key: string,
  values: Query = {},
  init: RequestInit = {},
): Promise<Xml> {
  return Xml.read(await (await s3(method, bucket, key, values, init)).text());
}

/** Listings ask for encoded keys, since XML cannot hold every character that a key can. */
const decode = (text: string) => decodeURIComponent(text.replace(/\+/g, ' '));
const unquote = (etag: string | null) => (etag ?? '').replace(/^"|"$/g, '');

export async function listBuckets(signal?: AbortSignal): Promise<Bucket[]> {
  const xml = await s3Xml('GET', '', '', {}, { signal: signal ?? null });
  return (xml.first('Buckets')?.all('Bucket') ?? []).map(b => ({
    name: b.text('Name') ?? '',
    created: b.text('CreationDate') ?? '',
  }));
}

export function readObjectPage(xml: Xml): ObjectPage {
  return {
    folders: xml.all('CommonPrefixes').map(p => decode(p.text('Prefix') ?? '')),
    objects: xml
      .all('Contents')
      .map(o => ({
        key: decode(o.text('Key') ?? ''),
        size: o.number('Size'),
        changed: o.text('LastModified') ?? '',
        etag: unquote(o.text('ETag')),
      })),
    next: xml.isTrue('IsTruncated') ? xml.text('NextContinuationToken') : null,
  };
}

/** One page of at most 1,000 entries: the folders and objects directly below a prefix, or with `isFlat` all objects. */
export async function listObjects(
  bucket: string,
  ask: { prefix?: string; from?: string | null; startAfter?: string; isFlat?: boolean; limit?: number },
  signal?: AbortSignal,
): Promise<ObjectPage> {
  return readObjectPage(
    await s3Xml(
      'GET',
      bucket,
      '',
      {
        'list-type': 2,
        'encoding-type': 'url',
        prefix: ask.prefix || null,
        delimiter: ask.isFlat ? null : '/',
        'continuation-token': ask.from,
        'start-after': ask.startAfter || null,
        'max-keys': ask.limit,
      },
      { signal: signal ?? null },
    ),
  );
}

export function readVersionPage(xml: Xml): VersionPage {
  return {
    versions: xml
      .children()
      .filter(v => v.name === 'Version' || v.name === 'DeleteMarker')
      .map(v => ({
        key: decode(v.text('Key') ?? ''),
        version: v.text('VersionId') ?? 'null',
        isLatest: v.isTrue('IsLatest'),
        isDeleteMarker: v.name === 'DeleteMarker',
        size: v.number('Size'),
        changed: v.text('LastModified') ?? '',
        etag: unquote(v.text('ETag')),
      })),
    next: xml.isTrue('IsTruncated')
      ? { key: decode(xml.text('NextKeyMarker') ?? ''), version: xml.text('NextVersionIdMarker') ?? '' }
      : null,
  };
}

/** Versions and delete markers of all keys that begin with the prefix, the newest of a key first. */
export async function listVersions(
  bucket: string,
  ask: { prefix?: string; from?: VersionPage['next']; limit?: number },
  signal?: AbortSignal,
): Promise<VersionPage> {
  return readVersionPage(
    await s3Xml(
      'GET',
      bucket,
      '',
      {
        versions: '',
        'encoding-type': 'url',
        prefix: ask.prefix || null,
        'key-marker': ask.from?.key,
        'version-id-marker': ask.from?.version || null,
        'max-keys': ask.limit,
      },
      { signal: signal ?? null },
    ),
  );
}

export interface Refusal {
  key: string;
  version: string | null;
  code: string;
  message: string;
}

/** Deletes up to 1,000 objects or versions and answers what was refused, and the delete markers that were made. */
export async function deleteObjects(
  bucket: string,
  what: { key: string; version?: string; etag?: string }[],
): Promise<{ refused: Refusal[]; markers: { key: string; version: string }[] }> {
  const element = (name: string, text?: string) => (text === undefined ? '' : `<${name}>${escapeXml(text)}</${name}>`);
  const items = what.map(
    o => `<Object>${element('Key', o.key)}${element('VersionId', o.version)}${element('ETag', o.etag)}</Object>`,
  );
  const body = `<Delete xmlns="http://s3.amazonaws.com/doc/2006-03-01/">${items.join('')}</Delete>`;
  const xml = await s3Xml(
    'POST',
    bucket,
    '',
    { delete: '' },
    {
      body,
      headers: { 'Content-Type': 'application/xml', 'Content-MD5': btoa(String.fromCharCode(...md5Of(body))) },
    },
  );
  return {
    refused: xml
      .all('Error')
      .map(e => ({
        key: e.text('Key') ?? '',
        version: e.text('VersionId'),
        code: e.text('Code') ?? '',
        message: e.text('Message') ?? '',
      })),
    markers: xml
      .all('Deleted')
      .filter(d => d.isTrue('DeleteMarker') && d.text('DeleteMarkerVersionId') !== null)
      .map(d => ({ key: d.text('Key') ?? '', version: d.text('DeleteMarkerVersionId') ?? '' })),
  };
}
