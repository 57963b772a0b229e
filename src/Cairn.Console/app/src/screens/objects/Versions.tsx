import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { ApiError } from '../../api/request';
import { deleteObjects, listVersions, s3, type Version } from '../../api/s3';
import { bytes, counted, time, utc } from '../../format';
import { IconHistory, IconTrash } from '../../icons';
import { Button, IconButton, Link } from '../../parts/Button';
import { Ask } from '../../parts/Dialog';
import { Tag } from '../../parts/State';
import { toast } from '../../parts/toasts';
import { bucketSettingsPath } from '../../routes';
import { useRules } from '../bucket-settings/useRules';
import { copyObject } from './copy';
import { useOverwrite } from './useOverwrite';
import css from './Details.module.css';

/**
 * Newest first. Of an object with more than 1,000 versions these are the newest. Who may read an object but not list versions gets
 * the current one.
 */
export function useVersions(bucket: string, key: string) {
  return useQuery({
    queryKey: ['object', bucket, key, 'versions'],
    queryFn: async ({ signal }): Promise<Version[]> => {
      try {
        return (await listVersions(bucket, { prefix: key }, signal)).versions.filter(v => v.key === key);
      } catch (e) {
        if (!(e instanceof ApiError) || e.status !== 403) throw e;
        const { headers } = await s3('HEAD', bucket, key, {}, { signal });
        return [
          {
            key,
            version: headers.get('x-amz-version-id') ?? 'null',
            isLatest: true,
            isDeleteMarker: false,
            size: Number(headers.get('Content-Length')),
            changed: headers.get('Last-Modified') ?? '',
            etag: headers.get('ETag') ?? '',
          },
        ];
      }
    },
  });
}

/** A write can replace the version `null`, so its ID alone does not identify what the user has seen. */
async function deleteVersion(bucket: string, { key, version, etag }: Version): Promise<void> {
  const [refusal] = (await deleteObjects(bucket, [{ key, version, ...(version === 'null' ? { etag } : {}) }])).refused;
  if (refusal === undefined) return;
  throw new Error(refusal.code === 'PreconditionFailed' ? 'This version has been replaced, so nothing was deleted.' : refusal.message);
}

export function Versions({
  bucket,
  objectKey,
  versions,
  shown,
  address,
  onChanged,
}: {
  bucket: string;
  objectKey: string;
  versions: Version[];
  shown: string | null;
  address: (version: string | null) => string;
  onChanged: () => void;
}) {
  const [busy, setBusy] = useState<string | null>(null);
  const [doomed, doom] = useState<Version | null>(null);
  const { overwrite, dialog } = useOverwrite(bucket, objectKey, 'Restore this version?', 'Restore version');

  const bringBack = async (v: Version) => {
    setBusy(v.version);
    try {
      await overwrite(v.version, async () => {
        await copyObject(bucket, { key: objectKey, version: v.version }, objectKey);
        toast(`The version from ${time(v.changed)} was restored.`);
        onChanged();
      });
    } catch (e) {
      toast((e as Error).message, { isBad: true });
    }

    setBusy(null);
  };

  return (
    <>
      <ol className={css.versions}>
        {versions.map(v => (
          <li key={v.version} data-kind={v.isDeleteMarker ? 'deleted' : v.isLatest ? 'current' : 'old'}>
            <div className={css.when}>
              {v.isDeleteMarker ? (
                <strong title={utc(v.changed)}>{time(v.changed)}</strong>
              ) : (
                <Link
                  to={address(v.isLatest ? null : v.version)}
                  title={utc(v.changed)}
                  aria-current={v.version === shown || undefined}>
                  {time(v.changed)}
                </Link>
              )}
              <span className="note">{v.isDeleteMarker ? 'delete marker; older versions are kept' : bytes(v.size)}</span>
            </div>
            {v.isDeleteMarker ? (
              <Tag state="bad">deleted</Tag>
            ) : v.isLatest ? (
              <Tag state="accent">current</Tag>
            ) : (
              <>
                <Button
                  icon={<IconHistory size={18} />}
                  isBusy={busy === v.version}
                  disabled={busy !== null}
                  onClick={() => void bringBack(v)}>
                  Restore
                </Button>
                <IconButton label={`Delete the version from ${time(v.changed)}`} onClick={() => doom(v)}>
                  <IconTrash size={18} />
                </IconButton>
              </>
            )}
          </li>
        ))}
        {doomed !== null && (
          <Ask
            title="Delete this version?"
            deed="Delete version"
            stay="Cancel"
            onClose={() => doom(null)}
            onDo={() => deleteVersion(bucket, doomed).finally(onChanged)}>
            The version from {time(doomed.changed)} ({bytes(doomed.size)}) will be permanently deleted. Other versions are kept.
          </Ask>
        )}
      </ol>
      {dialog}
      <OldVersionsGo bucket={bucket} objectKey={objectKey} />
    </>
  );
}

/** Says when a lifecycle rule takes old versions away, for whoever may read the rules. */
function OldVersionsGo({ bucket, objectKey }: { bucket: string; objectKey: string }) {
  const rules = useRules(bucket).data?.rules ?? [];
  const [first] = rules
    .filter(r => r.isOn && objectKey.startsWith(r.prefix))
    .flatMap(r => r.ends.filter(e => e.subject === 'versions').map(e => ({ id: r.id, days: e.days })))
    .sort((a, b) => a.days - b.days);
  if (first === undefined) return null;
  return (
    <p className="note">
      Old versions are deleted {counted(first.days, 'day')} after they are replaced. See the lifecycle rule{' '}
      <Link to={`${bucketSettingsPath(bucket)}?part=lifecycle`}>{first.id}</Link>.
    </p>
  );
}
