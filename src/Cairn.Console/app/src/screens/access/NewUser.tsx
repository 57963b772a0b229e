import { useState } from 'react';
import { admin } from '../../api/admin';
import { ApiError } from '../../api/request';
import type { KeyReceipt } from '../../api/types';
import { Failure } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { Buttons, Dialog } from '../../parts/Dialog';
import { Segments, Select, TextField } from '../../parts/Field';
import { useChange, usePolicies, useUsers } from './data';
import { FolderFields, useFolder } from './FolderFields';
import { asPrefix, folderPolicy } from './templates';
import css from './Access.module.css';

type Rights = 'folder' | 'policy' | 'none';

/** With a policy that is there, or with one of its own for a part of a bucket. */
export function NewUser({ onClose, onMade }: { onClose: () => void; onMade: (receipt: KeyReceipt) => void }) {
  const policies = usePolicies().data ?? [];
  const users = useUsers().data ?? [];
  const folder = useFolder();
  const [name, setName] = useState('');
  const [rights, setRights] = useState<Rights>('folder');
  const [policy, setPolicy] = useState('');
  const { isBusy, error, change } = useChange();
  const isTaken = users.some(u => u.name === name);

  const create = () =>
    change(async () => {
      let chosen = policy || policies[0]?.name;
      if (rights === 'folder') {
        chosen = `${name}-rights`;
        if (policies.some(p => p.name === chosen)) {
          throw new ApiError(
            409,
            'PolicyExists',
            `The policy ${chosen} already exists. Select it under “Existing policy”, or choose another user name.`,
          );
        }

        await admin.putPolicy(chosen, folderPolicy(folder.bucket, asPrefix(folder.prefix), folder.canWrite));
      }

      try {
        onMade(await admin.addUser({ name, policies: rights === 'none' || chosen === undefined ? [] : [chosen] }));
      } catch (e) {
        // Without its user the policy would only be in the way of the next try.
        if (rights === 'folder') await admin.removePolicy(chosen!).catch(() => {});
        throw e;
      }
    });

  return (
    <Dialog title="Create user" onClose={onClose}>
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
          error={isTaken ? 'A user with this name already exists.' : undefined}
          hint="The user's first access key gets the same name."
          onChange={e => setName(e.target.value)}
        />
        <Segments
          label="Permissions"
          value={rights}
          onChange={setRights}
          options={[
            { value: 'folder', text: 'Bucket or folder' },
            { value: 'policy', text: 'Existing policy' },
            { value: 'none', text: 'No permissions' },
          ]}
        />
        {rights === 'folder' && <FolderFields folder={folder} />}
        {rights === 'policy' && (
          <Select
            label="Policy"
            value={policy || policies[0]?.name}
            onChange={e => setPolicy(e.target.value)}
            options={policies.map(p => ({ value: p.name, text: p.name }))}
          />
        )}
        {error !== null && <Failure error={error} />}
        <Buttons>
          <Button kind="main" type="submit" isBusy={isBusy} disabled={isTaken || (rights === 'folder' && folder.bucket === '')}>
            Create user
          </Button>
          <Button onClick={onClose}>Cancel</Button>
        </Buttons>
      </form>
    </Dialog>
  );
}
