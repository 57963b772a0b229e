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
            e.target.checked ? 'Old versions are kept from now on.' : 'New versions replace old ones.',
            () => set(isOn),
          )
        }>
        Keep old versions
      </Switch>
      {usage && usage.size > usage.currentSize && (
        <p className="note">
          Old versions take {bytes(usage.size - usage.currentSize)}, {percent(1 - usage.currentSize / usage.size)} of the bucket.
        </p>
      )}
      {isLocked && <p className="note">A bucket with locks always keeps them.</p>}
      {versioning.data === 'Suspended' && <p className="note">Versions that were kept before are still there.</p>}
      {error !== null && <Failure error={error} />}
    </>
  );
}
