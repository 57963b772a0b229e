import { useState } from 'react';
import { admin } from '../../api/admin';
import { Failure } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { Buttons, Dialog } from '../../parts/Dialog';
import { TextField } from '../../parts/Field';
import { navigate } from '../../routes';
import { useChange } from './data';
import { FolderFields, useFolder } from './FolderFields';
import { asPrefix, folderPolicy } from './templates';
import css from './Access.module.css';

export function NewPolicy({ taken, onClose }: { taken: string[]; onClose: () => void }) {
  const [name, setName] = useState('');
  const folder = useFolder();
  const { isBusy, error, change } = useChange();
  const isTaken = taken.includes(name);
  const create = async () => {
    const isDone = await change(() =>
      admin.putPolicy(name, folderPolicy(folder.bucket, asPrefix(folder.prefix), folder.canWrite)),
    );
    if (!isDone) return;
    onClose();
    navigate(`/access?policy=${encodeURIComponent(name)}`);
  };

  return (
    <Dialog title="Create policy" onClose={onClose}>
      <form
        className={css.form}
        onSubmit={e => {
          e.preventDefault();
          void create();
        }}>
        <TextField
          label="Name"
          required
          autoFocus
          value={name}
          error={isTaken ? 'A policy with this name already exists.' : undefined}
          onChange={e => setName(e.target.value)}
        />
        <p>The policy starts with these permissions. You can edit its JSON afterward.</p>
        <FolderFields folder={folder} />
        {error !== null && <Failure error={error} />}
        <Buttons>
          <Button kind="main" type="submit" isBusy={isBusy} disabled={isTaken}>
            Create policy
          </Button>
          <Button onClick={onClose}>Cancel</Button>
        </Buttons>
      </form>
    </Dialog>
  );
}
