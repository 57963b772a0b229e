import { useQuery } from '@tanstack/react-query';
import { ApiError } from '../../api/request';
import { s3, s3Xml } from '../../api/s3';
import { escapeXml } from '../../api/xml';
import { objectsPath, bucketSettingsPath } from '../../routes';
import type { Tab } from '../../frame/Page';

export type Versioning = 'Enabled' | 'Suspended' | 'Off';

/** What stands above every screen of a bucket. `here` is the address of the screen that is open. */
export function bucketTabs(bucket: string, here: string): Tab[] {
  const settings = bucketSettingsPath(bucket);
  return [
    { text: 'Objects', to: here === settings ? objectsPath(bucket) : here },
    { text: 'Settings', to: settings },
  ];
}

export const isDenied = (error: unknown) => error instanceof ApiError && error.status === 403;

/** Answers `unknown` for what the user may not read. */
export async function orUnknown<R>(ask: Promise<R>): Promise<R | 'unknown'> {
  try {
    return await ask;
  } catch (e) {
    if (isDenied(e)) return 'unknown';
    throw e;
  }
}

/** Asks for a setting that a bucket may not have; `missing` is the code with which the store says so. */
export async function orNull<R>(ask: Promise<R>, missing: string): Promise<R | null> {
  try {
    return await ask;
  } catch (e) {
    if (e instanceof ApiError && e.code === missing) return null;
    throw e;
  }
}

export async function readVersioning(bucket: string, signal: AbortSignal | null = null): Promise<Versioning> {
  const status = (await s3Xml('GET', bucket, '', { versioning: '' }, { signal })).text('Status');
  return status === 'Enabled' || status === 'Suspended' ? status : 'Off';
}

/** The answer may be old. Whatever can destroy data must use {@link readVersioning} instead. */
export function useVersioning(bucket: string) {
  return useQuery({
    queryKey: ['bucket', bucket, 'versioning'],
    staleTime: 60_000,
    queryFn: ({ signal }) => readVersioning(bucket, signal),
  });
}

/** Whether the bucket's policy or access control list lets everybody in. */
export function useIsPublic(bucket: string) {
  return useQuery({
    queryKey: ['bucket', bucket, 'isPublic'],
    staleTime: 60_000,
    queryFn: async ({ signal }) => {
      const status = await orNull(s3Xml('GET', bucket, '', { policyStatus: '' }, { signal }), 'NoSuchBucketPolicy');
      return status?.text('IsPublic')?.toLowerCase() === 'true';
    },
  });
}

export async function setVersioning(bucket: string, isOn: boolean): Promise<void> {
  await s3(
    'PUT',
    bucket,
    '',
    { versioning: '' },
    {
      body:
        '<VersioningConfiguration xmlns="http://s3.amazonaws.com/doc/2006-03-01/">' +
        `<Status>${isOn ? 'Enabled' : 'Suspended'}</Status></VersioningConfiguration>`,
    },
  );
}

/** A bucket with locks keeps versions by itself. */
export async function createBucket(name: string, options: { hasVersions: boolean; hasLocks: boolean }): Promise<void> {
  await s3('PUT', name, '', {}, { headers: options.hasLocks ? { 'x-amz-bucket-object-lock-enabled': 'true' } : {} });
  if (options.hasVersions && !options.hasLocks) await setVersioning(name, true);
}

/** Removes a bucket; with `hasContent` also all objects and versions in it. */
export async function deleteBucket(name: string, hasContent: boolean): Promise<void> {
  await s3('DELETE', name, '', {}, { headers: hasContent ? { 'x-minio-force-delete': 'true' } : {} });
}

/** The names and values of a `Tagging` document, as buckets and objects have it. */
export function tagging(tags: [string, string][]): string {
  const items = tags.map(([key, value]) => `<Tag><Key>${escapeXml(key)}</Key><Value>${escapeXml(value)}</Value></Tag>`);
  return `<Tagging xmlns="http://s3.amazonaws.com/doc/2006-03-01/"><TagSet>${items.join('')}</TagSet></Tagging>`;
}
