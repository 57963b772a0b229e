import { useState } from 'react';
import { ApiError } from '../../api/request';
import { listVersions, s3Xml, type Version, type VersionPage } from '../../api/s3';
import { bytes, time } from '../../format';
import { Ask } from '../../parts/Dialog';
import { orUnknown, readVersioning } from '../buckets/bucket';

interface Losses {
  /** The null version that the copy replaces. It is `unknown` if the user may not list versions. */
  version: Version | 'unknown' | null;
  /** False: the user may not read the versioning state, or may not list versions. */
  isCertain: boolean;
  hasGrants: boolean;
}

async function findNullVersion(bucket: string, key: string): Promise<Version | null> {
  let from: VersionPage['next'] = null;
  do {
    const page: VersionPage = await listVersions(bucket, { prefix: key, from });
    const found = page.versions.find(v => v.key === key && v.version === 'null' && !v.isDeleteMarker);
    if (found !== undefined) return found;
    from = page.next;
  } while (from?.key === key);
  return null;
}

/** Whether an ACL names anyone but the owner. A delete marker has none, and one that the user may not read counts as none. */
async function readHasGrants(bucket: string, key: string, versionId: string | null): Promise<boolean> {
  try {
    const acl = await s3Xml('GET', bucket, key, { acl: '', versionId });
    const owner = acl.first('Owner')?.text('ID');
    return (acl.first('AccessControlList')?.all('Grant') ?? []).some(g => g.first('Grantee')?.text('ID') !== owner);
  } catch (e) {
    if (e instanceof ApiError && [403, 404, 405].includes(e.status)) return false;
    throw e;
  }
}

async function findLosses(bucket: string, key: string, source: string): Promise<Losses> {
  const [versioning, ...grants] = await Promise.all([
    orUnknown(readVersioning(bucket)),
    readHasGrants(bucket, key, source),
    readHasGrants(bucket, key, null),
  ]);
  // If the null version is the source, its content lives on in the copy.
  const isSafe = versioning === 'Enabled' || source === 'null';
  const version = isSafe ? null : await orUnknown(findNullVersion(bucket, key));
  return { version, isCertain: versioning !== 'unknown' && version !== 'unknown', hasGrants: grants.includes(true) };
}

function describe(version: Version | 'unknown'): string {
  if (version === 'unknown') return 'Any version that was written while versioning was not enabled';
  return `The ${version.isLatest ? 'current' : 'old'} version from ${time(version.changed)} (${bytes(version.size)})`;
}

/**
 * Asks before a version is copied onto its own key, if that loses something. While versioning is suspended, the copy replaces
 * the version with the ID `null`, whether that is current or old. A copy also never inherits an ACL.
 */
export function useOverwrite(bucket: string, key: string, title: string, deed: string) {
  const [asked, ask] = useState<{ losses: Losses; confirm: () => Promise<void>; cancel: () => void } | null>(null);

  /** Runs `copy`, which copies the version `source`. Answers false if the user cancels. */
  const overwrite = async (source: string, copy: () => Promise<void>): Promise<boolean> => {
    const losses = await findLosses(bucket, key, source);
    if (losses.version === null && !losses.hasGrants) {
      await copy();
      return true;
    }

    return new Promise(answer => {
      const confirm = async () => {
        // Another client may have written while the question was open.
        if (JSON.stringify(await findLosses(bucket, key, source)) !== JSON.stringify(losses)) {
          throw new Error('The object or its bucket has changed. Cancel and try again.');
        }

        await copy();
        answer(true);
      };
      ask({ losses, confirm, cancel: () => answer(false) });
    });
  };

  const dialog = asked !== null && (
    <Ask
      title={title}
      deed={deed}
      stay="Cancel"
      onDo={asked.confirm}
      onClose={() => {
        asked.cancel();
        ask(null);
      }}>
      {asked.losses.version !== null && (
        <p>
          <strong>
            {describe(asked.losses.version)} {asked.losses.isCertain ? 'will' : 'may'} be permanently deleted.
          </strong>{' '}
          While versioning is suspended, each write replaces the version that has no version ID.
        </p>
      )}
      {asked.losses.hasGrants && (
        <p>
          <strong>The ACL will not be kept.</strong> Anyone who has access to this object only through its ACL will lose it.
        </p>
      )}
    </Ask>
  );
  return { overwrite, dialog };
}
