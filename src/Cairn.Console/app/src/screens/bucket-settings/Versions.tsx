import { useQueryClient } from '@tanstack/react-query';
import { bytes, percent } from '../../format';
import { Failure } from '../../parts/Answers';
import { Switch } from '../../parts/Field';
import { useBucketReports } from '../../store/usage';
import { setVersioning, useVersioning } from '../buckets/bucket';
import { useLocks } from './Locks';
import { useSaving } from '../../parts/useSaving';

export function Versions({ bucket }: { bucket: string }) {
  const client = useQueryClient();
  const versioning = useVersioning(bucket);
  const isLocked = useLocks(bucket).data != null;
  const { isBusy, error, save } = useSaving();
  const usage = useBucketReports(bucket).data?.byName.get(bucket)?.usage;
  const isOn = versioning.data === 'Enabled';

  const set = async (to: boolean) => {
    await setVersioning(bucket, to);
    await client.invalidateQueries({ queryKey: ['bucket', bucket, 'versioning'] });
  };

  return (
    <>
      <Switch
        checked={isOn}
        disabled={isBusy || versioning.data === undefined || isLocked}
        onChange={e =>
          void save(
            () => set(e.target.checked),
            e.target.checked ? 'Versioning is enabled.' : 'Versioning is suspended.',
            () => set(isOn),
          )
        }>
        Enable versioning
      </Switch>
      {usage && usage.size > usage.currentSize && (
        <p className="note">
          Old versions use {bytes(usage.size - usage.currentSize)}, {percent(1 - usage.currentSize / usage.size)} of the bucket.
        </p>
      )}
      {isLocked && <p className="note">Versioning cannot be suspended on a bucket with Object Lock.</p>}
      {versioning.data === 'Suspended' && <p className="note">Versioning is suspended. Existing versions are kept.</p>}
      {error !== null && <Failure error={error} />}
    </>
  );
}
