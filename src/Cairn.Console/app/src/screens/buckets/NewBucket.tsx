import { useQueryClient } from '@tanstack/react-query';
import { useState, type FormEvent } from 'react';
import { ApiError } from '../../api/request';
import { Failure } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { Buttons, Dialog } from '../../parts/Dialog';
import { Check, TextField } from '../../parts/Field';
import { navigate, objectsPath } from '../../routes';
import { createBucket } from './bucket';
import css from './Buckets.module.css';

/** Codes that are about the name, so that the message stands at it. */
const OfName = ['InvalidBucketName', 'BucketAlreadyExists', 'BucketAlreadyOwnedByYou'];

export function NewBucket({ suggested, onClose }: { suggested: string; onClose: () => void }) {
  const client = useQueryClient();
  const [name, setName] = useState(suggested);
  const [hasVersions, setVersions] = useState(true);
  const [hasLocks, setLocks] = useState(false);
  const [error, setError] = useState<unknown>(null);
  const [isBusy, setBusy] = useState(false);
  const isOfName = error instanceof ApiError && OfName.includes(error.code);

  const create = async (e: FormEvent) => {
    e.preventDefault();
    setBusy(true);
    setError(null);
    try {
      // Making one's own bucket again is a success for S3, but here somebody expects an empty one.
      if (client.getQueryData<{ name: string }[]>(['buckets'])?.some(b => b.name === name)) {
        throw new ApiError(409, 'BucketAlreadyOwnedByYou', 'A bucket with this name already exists.');
      }

      await createBucket(name, { hasVersions, hasLocks });
      void client.invalidateQueries({ queryKey: ['buckets'] });
      navigate(objectsPath(name));
    } catch (e) {
      setError(e);
      setBusy(false);
    }
  };

  return (
    <Dialog title="Create bucket" onClose={onClose}>
      <form className={css.form} onSubmit={e => void create(e)}>
        <TextField
          label="Name"
          hint="3 to 63 lowercase letters, digits and hyphens. The name cannot be changed later."
          autoFocus
          required
          value={name}
          error={isOfName ? error.message : undefined}
          onChange={e => setName(e.target.value)}
        />
        <div className={css.choice}>
          <Check checked={hasVersions || hasLocks} disabled={hasLocks} onChange={e => setVersions(e.target.checked)}>
            Enable versioning
          </Check>
          <p className="note">
            You can restore overwritten or deleted objects. Old versions use space until a lifecycle rule deletes them.
          </p>
        </div>
        <div className={css.choice}>
          <Check checked={hasLocks} onChange={e => setLocks(e.target.checked)}>
            Enable Object Lock
          </Check>
          <p className="note">
            A locked version is protected from deletion until its retention ends. You can also enable Object Lock later, but
            you can never disable it.
          </p>
        </div>
        {error !== null && !isOfName && <Failure error={error} />}
        <Buttons>
          <Button kind="main" type="submit" isBusy={isBusy}>
            Create bucket
          </Button>
          <Button onClick={onClose}>Cancel</Button>
        </Buttons>
      </form>
    </Dialog>
  );
}
