// @vitest-environment jsdom
import { afterEach, describe, expect, it, vi } from 'vitest';
import { ApiError, query } from './request';
import { deleteObjects, listObjects, readError, readObjectPage, readVersionPage, s3Path } from './s3';
import { escapeXml, Xml } from './xml';

const ns = 'xmlns="http://s3.amazonaws.com/doc/2006-03-01/"';

afterEach(() => vi.unstubAllGlobals());

describe('paths', () => {
  it('encode keys segment by segment', () => {
    expect(s3Path('photos', 'a//b c/ü?#.txt', { versionId: 'x/y' })).toBe('/s3/photos/a//b%20c/%C3%BC%3F%23.txt?versionId=x%2Fy');
    expect(s3Path('')).toBe('/s3/');
  });

  it('refuse what the browser would change on its way', () => {
    expect(() => s3Path('photos', 'a/../b')).toThrow(ApiError);
    expect(s3Path('photos', 'a/..b')).toBe('/s3/photos/a/..b');
  });

  it('keep bare names in queries and leave out what is null', () => {
    expect(query({ versions: '', prefix: null, 'max-keys': 5 })).toBe('?versions&max-keys=5');
  });
});

describe('answers', () => {
  it('give folders, objects and the next page', () => {
    const page = readObjectPage(
      Xml.read(`<?xml version="1.0"?><ListBucketResult ${ns}><IsTruncated>true</IsTruncated>
      <NextContinuationToken>abc</NextContinuationToken><CommonPrefixes><Prefix>a%2Bb/</Prefix></CommonPrefixes>
      <Contents><Key>line%0Abreak+x.txt</Key><Size>5</Size><LastModified>2026-08-15T19:37:00Z</LastModified><ETag>"e"</ETag></Contents>
      </ListBucketResult>`),
    );
    expect(page).toEqual({
      folders: ['a+b/'],
      next: 'abc',
      objects: [{ key: 'line\nbreak x.txt', size: 5, changed: '2026-08-15T19:37:00Z', etag: 'e' }],
    });
  });

  it('keep the order of versions and delete markers', () => {
    const page = readVersionPage(
      Xml.read(`<ListVersionsResult ${ns}><IsTruncated>false</IsTruncated>
      <DeleteMarker><Key>k</Key><VersionId>2</VersionId><IsLatest>true</IsLatest></DeleteMarker>
      <Version><Key>k</Key><VersionId>1</VersionId><IsLatest>false</IsLatest><Size>7</Size></Version></ListVersionsResult>`),
    );
    expect(page.versions.map(v => [v.version, v.isDeleteMarker, v.size])).toEqual([
      ['2', true, 0],
      ['1', false, 7],
    ]);
    expect(page.next).toBeNull();
  });

  it('become errors with code, message and request id', async () => {
    const body = `<Error><Code>NoSuchBucket</Code><Message>There is no bucket &lt;x&gt;.</Message><RequestId>r1</RequestId></Error>`;
    expect(await readError(new Response(body, { status: 404 }))).toMatchObject({
      status: 404,
      code: 'NoSuchBucket',
      message: 'There is no bucket <x>.',
      requestId: 'r1',
    });
    expect(await readError(new Response(null, { status: 403 }))).toMatchObject({
      status: 403,
      message: 'You do not have permission to do this.',
    });
  });
});

describe('requests', () => {
  const serve = (response: Response) => {
    const fetch = vi.fn<typeof globalThis.fetch>().mockResolvedValue(response);
    vi.stubGlobal('fetch', fetch);
    return fetch;
  };

  it('carry the header of the page, also those that only read', async () => {
    const fetch = serve(
      new Response('<DeleteResult><Error><Key>a</Key><Code>AccessDenied</Code><Message>No.</Message></Error></DeleteResult>'),
    );
    const { refused } = await deleteObjects('photos', [{ key: 'a<b>&\n' }]);
    expect(refused).toEqual([{ key: 'a', version: null, code: 'AccessDenied', message: 'No.' }]);
    const [url, init] = fetch.mock.calls[0]!;
    expect(url).toBe('/s3/photos?delete');
    expect(new Headers(init!.headers).get('X-Cairn-Console')).toBe('1');
    expect(
      Xml.read(init!.body as string)
        .first('Object')
        ?.text('Key'),
    ).toBe('a<b>&\n');

    const list = serve(new Response('<ListBucketResult/>'));
    await listObjects('photos', { prefix: 'a/' });
    expect(new Headers(list.mock.calls[0]![1]!.headers).has('X-Cairn-Console')).toBe(true);
  });

  it('without an answer say so', async () => {
    vi.stubGlobal('fetch', vi.fn().mockRejectedValue(new TypeError('network')));
    await expect(listObjects('photos', {})).rejects.toMatchObject({ status: 0, isOffline: true });
  });
});

it('escapes text so that it comes back', () => {
  const text = `<a href="x">'&amp;'</a>\r\n\t`;
  expect(Xml.read(`<t>${escapeXml(text)}</t>`).value).toBe(text);
  expect(() => Xml.read('<a><b></a>')).toThrow();
});
