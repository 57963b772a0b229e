import { useState } from 'react';
import { admin } from '../../api/admin';
import type { Group } from '../../api/types';
import { names } from '../../format';
import { useMay } from '../../frame/session';
import { IconTrash } from '../../icons';
import { Failure } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { Ask, Buttons, Dialog } from '../../parts/Dialog';
import { CellName } from '../../parts/CellName';
import { Check, Switch, TextField } from '../../parts/Field';
import { SidePanel } from '../../parts/Panel';
import { StateWord } from '../../parts/State';
import { useChange, useGroups, useUsers } from './data';
import { List } from './List';
import { PolicyChecks } from './PolicyChecks';
import css from './Access.module.css';

export function Groups() {
  const may = useMay();
  const [isNew, begin] = useState(false);
  return (
    <>
      <List<Group>
        one="group"
        query={useGroups()}
        nameOf={g => g.name}
        canAdd={may('admin:AddUserToGroup')}
        onAdd={() => begin(true)}
        about="A group lets you manage permissions in one place. Its members get its permissions in addition to their own."
        columns={[
          { name: 'Name', cell: g => <CellName isMain>{g.name}</CellName> },
          { name: 'Members', cell: g => names(g.members, 4) || <span className="second">none</span> },
          { name: 'Policies', cell: g => names(g.policies) || <span className="second">none</span> },
          {
            name: 'Status',
            cell: g => <StateWord state={g.isEnabled ? 'ok' : 'off'}>{g.isEnabled ? 'enabled' : 'disabled'}</StateWord>,
          },
        ]}
        side={(group, close) => <GroupDetails key={group.name} group={group} onClose={close} />}
      />
      {isNew && <NewGroup onClose={() => begin(false)} />}
    </>
  );
}

function GroupDetails({ group, onClose }: { group: Group; onClose: () => void }) {
  const may = useMay();
  const users = useUsers().data ?? [];
  const { isBusy, error, change } = useChange();
  const [isAsking, ask] = useState(false);
  const people = [...new Set([...group.members, ...users.map(u => u.name)])];
  return (
    <SidePanel title={group.name} onClose={onClose}>
      <Switch
        checked={group.isEnabled}
        disabled={isBusy || !may(group.isEnabled ? 'admin:DisableGroup' : 'admin:EnableGroup')}
        onChange={e => void change(() => admin.enableGroup(group.name, e.target.checked))}>
        Enabled
      </Switch>
      {error !== null && <Failure error={error} />}
      <PolicyChecks has={group.policies} of={{ group: group.name }} />
      <section className={css.part}>
        <h3>Members</h3>
        {people.length === 0 && <p className="second">There are no users yet.</p>}
        {people.map(name => (
          <Check
            key={name}
            checked={group.members.includes(name)}
            disabled={isBusy || !may('admin:AddUserToGroup')}
            onChange={e =>
              void change(() => admin.changeMembers(group.name, e.target.checked ? [name] : [], e.target.checked ? [] : [name]))
            }>
            {name}
          </Check>
        ))}
      </section>
      {may('admin:RemoveUserFromGroup') && (
        <div>
          <Button icon={<IconTrash size={18} />} onClick={() => ask(true)}>
            Delete {group.name}
          </Button>
        </div>
      )}
      {isAsking && (
        <Ask
          title={`Delete ${group.name}?`}
          deed="Delete group"
          stay="Cancel"
          onClose={() => ask(false)}
          onDo={async () => {
            // The store removes only groups without members.
            if (group.members.length > 0) await admin.changeMembers(group.name, [], group.members);
            await admin.removeGroup(group.name);
            onClose();
            await change(() => Promise.resolve(), `${group.name} was deleted.`);
          }}>
          The members are not deleted, but they lose the permissions that this group grants.
        </Ask>
      )}
    </SidePanel>
  );
}

function NewGroup({ onClose }: { onClose: () => void }) {
  const [name, setName] = useState('');
  const { isBusy, error, change } = useChange();
  return (
    <Dialog title="Create group" onClose={onClose}>
      <form
        className={css.form}
        onSubmit={e => {
          e.preventDefault();
          void change(() => admin.addGroup({ name }), `${name} was created. Open it to add policies and members.`).then(isDone => {
            if (isDone) onClose();
          });
        }}>
        <TextField label="Name" required autoFocus value={name} onChange={e => setName(e.target.value)} />
        {error !== null && <Failure error={error} />}
        <Buttons>
          <Button kind="main" type="submit" isBusy={isBusy}>
            Create group
          </Button>
          <Button onClick={onClose}>Cancel</Button>
        </Buttons>
      </form>
    </Dialog>
  );
}
