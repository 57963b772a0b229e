import { useState } from 'react';
import { admin } from '../../api/admin';
import type { Policy } from '../../api/types';
import { useMay } from '../../frame/session';
import { IconUsers, IconX, IconKey } from '../../icons';
import { Failure } from '../../parts/Answers';
import { Button, IconButton } from '../../parts/Button';
import { Select } from '../../parts/Field';
import { useChange, useGroups, useUsers } from './data';
import css from './Access.module.css';

export const isAttached = (p: Policy) => p.users.length + p.groups.length + (p.roles?.length ?? 0) > 0;

/** Who has a policy, and a way to give it to others. */
export function Holders({ policy }: { policy: Policy }) {
  const may = useMay()('admin:AttachUserOrGroupPolicy');
  const users = useUsers().data ?? [];
  const groups = useGroups().data ?? [];
  const { isBusy, error, change } = useChange();
  const [to, setTo] = useState('');
  const others = [
    ...groups.filter(g => !policy.groups.includes(g.name)).map(g => ({ value: `group ${g.name}`, text: `${g.name} (group)` })),
    ...users.filter(u => !policy.users.includes(u.name)).map(u => ({ value: `user ${u.name}`, text: u.name })),
  ];
  const target = (text: string) => {
    const name = text.slice(text.indexOf(' ') + 1);
    return text.startsWith('group ') ? { group: name } : { user: name };
  };

  const row = (kind: 'user' | 'group' | 'role', name: string) => (
    <li key={`${kind} ${name}`}>
      {kind === 'group' ? <IconUsers size={18} /> : <IconKey size={18} />}
      <strong className="name">{name}</strong>
      <span className="second">
        {kind === 'group' ? `group of ${groups.find(g => g.name === name)?.members.length ?? '?'}` : kind}
      </span>
      {may && kind !== 'role' && (
        <IconButton
          label={`Detach from ${name}`}
          disabled={isBusy}
          onClick={() =>
            void change(
              () => admin.detachPolicy(policy.name, target(`${kind} ${name}`)),
              `${policy.name} was detached from ${name}.`,
              () => admin.attachPolicy(policy.name, target(`${kind} ${name}`)),
            )
          }>
          <IconX size={16} />
        </IconButton>
      )}
    </li>
  );
  return (
    <section>
      <h3>Attached to</h3>
      {!isAttached(policy) ? (
        <p className="second">No users, groups or roles.</p>
      ) : (
        <ul className={css.holders}>
          {policy.groups.map(g => row('group', g))}
          {policy.users.map(u => row('user', u))}
          {policy.roles?.map(r => row('role', r))}
        </ul>
      )}
      {may && others.length > 0 && (
        <form
          className={css.give}
          onSubmit={e => {
            e.preventDefault();
            void change(() => admin.attachPolicy(policy.name, target(to || others[0]!.value))).then(() => setTo(''));
          }}>
          <Select label="User or group" isBare value={to || others[0]!.value} onChange={e => setTo(e.target.value)} options={others} />
          <Button type="submit" isBusy={isBusy}>
            Attach
          </Button>
        </form>
      )}
      {error !== null && <Failure error={error} />}
    </section>
  );
}
