import { useQueries } from '@tanstack/react-query';
import { useState } from 'react';
import { admin } from '../../api/admin';
import type { KeyReceipt, User } from '../../api/types';
import { counted, time } from '../../format';
import { useMay } from '../../frame/session';
import { IconPlus, IconTrash } from '../../icons';
import { Failure, Loading } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { Ask } from '../../parts/Dialog';
import { Switch } from '../../parts/Field';
import { SidePanel } from '../../parts/Panel';
import { useChange, useGroups } from './data';
import { PolicyChecks } from './PolicyChecks';
import { read } from './sentences';
import { Sentences } from './Sentences';
import css from './Access.module.css';

export function UserDetails({ user, onClose, onKey }: { user: User; onClose: () => void; onKey: (receipt: KeyReceipt) => void }) {
  const may = useMay();
  const { isBusy, error, change } = useChange();
  const [isAsking, ask] = useState(false);
  return (
    <SidePanel title={user.name} note={user.expires ? `expires ${time(user.expires)}` : undefined} onClose={onClose}>
      <Switch
        checked={user.isEnabled}
        disabled={isBusy || !may(user.isEnabled ? 'admin:DisableUser' : 'admin:EnableUser')}
        onChange={e =>
          void change(
            () => admin.enableUser(user.name, e.target.checked),
            e.target.checked ? `${user.name} was enabled.` : `${user.name} was disabled, including all access keys.`,
          )
        }>
        Enabled
      </Switch>
      {error !== null && <Failure error={error} />}
      <Rights user={user} />
      <PolicyChecks has={user.policies} of={{ user: user.name }}>
        {user.groups.length > 0 && (
          <p className="note">
            The user also inherits the policies of {counted(user.groups.length, 'group')}: {user.groups.join(', ')}.
          </p>
        )}
      </PolicyChecks>
      <section className={css.part}>
        <h3>Access keys</h3>
        <ul>
          {user.accessKeys.map(k => (
            <li key={k}>
              <code className="name-long">{k}</code>
            </li>
          ))}
        </ul>
        {may('admin:CreateServiceAccount') && (
          <div>
            <Button
              icon={<IconPlus size={18} />}
              isBusy={isBusy}
              onClick={() => void change(async () => onKey(await admin.addKey({ user: user.name })))}>
              Create access key
            </Button>
          </div>
        )}
      </section>
      {may('admin:DeleteUser') && (
        <div>
          <Button icon={<IconTrash size={18} />} onClick={() => ask(true)}>
            Delete {user.name}
          </Button>
        </div>
      )}
      {isAsking && (
        <Ask
          title={`Delete ${user.name}?`}
          deed="Delete user"
          stay="Cancel"
          onClose={() => ask(false)}
          onDo={async () => {
            await admin.removeUser(user.name);
            onClose();
            await change(() => Promise.resolve(), `${user.name} was deleted.`);
          }}>
          {counted(user.accessKeys.length, 'access key')} will stop working immediately. No objects are deleted.
        </Ask>
      )}
    </SidePanel>
  );
}

/** The sum of all policies, also of the user's groups, in the sentences that each policy has. */
function Rights({ user }: { user: User }) {
  const may = useMay()('admin:GetPolicy');
  const groups = useGroups().data ?? [];
  const all = [
    ...new Set([...user.policies, ...groups.filter(g => g.isEnabled && user.groups.includes(g.name)).flatMap(g => g.policies)]),
  ];
  const documents = useQueries({
    queries: all.map(name => ({
      queryKey: ['access', 'policies', name],
      enabled: may,
      queryFn: async () => JSON.stringify((await admin.policy(name)).document, null, 2),
    })),
  });
  if (!may) return null;
  const sentences = documents.flatMap(d => (d.data === undefined ? [] : read(d.data)));
  return (
    <section className={css.part}>
      <h3>Permissions of {user.name}</h3>
      {documents.some(d => d.isPending) ? (
        <Loading rows={2} />
      ) : sentences.length === 0 ? (
        <p className="second">None. Attach a policy to grant permissions.</p>
      ) : (
        <Sentences sentences={[...sentences.filter(s => !s.isAllowed), ...sentences.filter(s => s.isAllowed)]} />
      )}
    </section>
  );
}
