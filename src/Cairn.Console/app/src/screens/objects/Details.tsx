import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { s3 } from '../../api/s3';
import { bytes } from '../../format';
import { IconDownload, IconShare3, IconTable, IconTrash } from '../../icons';
import { Failure, Loading } from '../../parts/Answers';
import { Button, IconButton } from '../../parts/Button';
import { SidePanel } from '../../parts/Panel';
import { launch } from '../tables/launch';
import { download, downloadPath, nameOf } from './download';
import { Metadata } from './Metadata';
import { Preview } from './Preview';
import { statementFor } from './query';
import { Tags } from './Tags';
import { useVersions, Versions } from './Versions';
import css from './Details.module.css';

/** One object: what it looks like, its versions, tags and metadata. `version`: one of its old versions. */
export function Details({
  bucket,
  objectKey,
  version,
  address,
  onClose,
  onChanged,
  onShare,
  onDelete,
}: {
  bucket: string;
  objectKey: string;
  version: string | null;
  /** Where another version of it is shown; null: the current one. */
  address: (version: string | null) => string;
  onClose: () => void;
  onChanged: () => void;
  onShare: () => void;
  /** Null: the user may not. */
  onDelete: (() => void) | null;
}) {
  const [tab, setTab] = useState<'versions' | 'about'>('versions');
  const versions = useVersions(bucket, objectKey);
  const shown = versions.data?.find(v => (version === null ? v.isLatest : v.version === version));
  const isThere = shown !== undefined && !shown.isDeleteMarker;
  const about = useQuery({
    queryKey: ['object', bucket, objectKey, 'head', shown?.version],
    enabled: isThere,
    queryFn: async ({ signal }) => (await s3('HEAD', bucket, objectKey, { versionId: version }, { signal })).headers,
  });
  // SQL reads only the current version.
  const statement = shown?.isLatest ? statementFor(bucket, objectKey, about.data?.get('Content-Type') ?? '') : null;

  return (
    <SidePanel
      title={nameOf(objectKey)}
      onClose={onClose}
      note={isThere ? `${bytes(shown.size)}${about.data ? `, ${about.data.get('Content-Type') ?? 'no content type'}` : ''}` : undefined}
      picture={
        isThere && <Preview key={shown.version} bucket={bucket} objectKey={objectKey} version={version} size={shown.size} />
      }>
      {isThere && (
        <div className={css.deeds}>
          <Button
            kind="main"
            icon={<IconDownload size={18} />}
            onClick={() => {
              if (version === null) download(bucket, objectKey);
              else location.assign(downloadPath(bucket, objectKey, version));
            }}>
            Download
          </Button>
          {statement !== null && (
            <Button icon={<IconTable size={18} />} onClick={() => launch(statement)}>
              Query
            </Button>
          )}
          <Button icon={<IconShare3 size={18} />} onClick={onShare}>
            Share
          </Button>
          {onDelete && shown.isLatest && (
            <IconButton label="Delete" kind="plain" onClick={onDelete}>
              <IconTrash size={18} />
            </IconButton>
          )}
        </div>
      )}
      {versions.isPending && <Loading />}
      {versions.isError && <Failure error={versions.error} needs="s3:ListBucketVersions" retry={() => void versions.refetch()} />}
      {versions.data?.length === 0 && <p>This object does not exist. It was deleted or moved, or the link is wrong.</p>}
      {versions.data !== undefined && versions.data.length > 0 && (
        <>
          <div role="tablist" aria-label="Object details" className={css.tabs}>
            <button type="button" role="tab" aria-selected={tab === 'versions'} onClick={() => setTab('versions')}>
              Versions
            </button>
            <button type="button" role="tab" aria-selected={tab === 'about'} onClick={() => setTab('about')}>
              Tags and metadata
            </button>
          </div>
          {tab === 'versions' && (
            <Versions
              bucket={bucket}
              objectKey={objectKey}
              versions={versions.data}
              shown={shown?.version ?? null}
              address={address}
              onChanged={onChanged}
            />
          )}
          {tab === 'about' && !isThere && (
            <p className="second">A deleted object has no tags or metadata. Restore it first, or open an old version.</p>
          )}
          {tab === 'about' && isThere && (
            <>
              <Tags bucket={bucket} objectKey={objectKey} version={version} />
              {about.isError && <Failure error={about.error} retry={() => void about.refetch()} />}
              {about.data && (
                <Metadata bucket={bucket} objectKey={objectKey} version={version} headers={about.data} onChanged={onChanged} />
              )}
            </>
          )}
        </>
      )}
    </SidePanel>
  );
}
