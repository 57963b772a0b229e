import { useState } from 'react';
import type { KeyReceipt, User } from '../../api/types';
import { day, names, utc } from '../../format';
import { useMay } from '../../frame/session';
import { CellName } from '../../parts/CellName';
import { StateWord } from '../../parts/State';
import { useUsers } from './data';
import { List } from './List';
import { NewUser } from './NewUser';
import { Secret } from './Secret';
import { UserDetails } from './UserDetails';

export function Users() {
  const users = useUsers();
  const may = useMay();
  const [isNew, begin] = useState(false);
  const [receipt, setReceipt] = useState<KeyReceipt | null>(null);
  return (
    <>
      <List<User>
        one="user"
        query={users}
        nameOf={u => u.name}
        canAdd={may('admin:CreateUser')}
        onAdd={() => begin(true)}
        about="A user is a person or an application with its own permissions and access keys. Create users to avoid sharing root."
        columns={[
          { name: 'Name', cell: u => <CellName isMain>{u.name}</CellName> },
          {
            name: 'Policies',
            cell: u => (names(u.policies) ? <CellName>{names(u.policies)}</CellName> : <span className="second">none</span>),
          },
          { name: 'Groups', cell: u => names(u.groups) },
          { name: 'Access keys', isNumber: true, cell: u => u.accessKeys.length },
          { name: 'Created', cell: u => <span title={utc(u.created)}>{day(u.created)}</span> },
          {
            name: 'Status',
            cell: u => <StateWord state={u.isEnabled ? 'ok' : 'off'}>{u.isEnabled ? 'enabled' : 'disabled'}</StateWord>,
          },
        ]}
        side={(user, close) => <UserDetails key={user.name} user={user} onClose={close} onKey={setReceipt} />}
      />
      {isNew && (
        <NewUser
          onClose={() => begin(false)}
          onMade={made => {
            begin(false);
            setReceipt(made);
          }}
        />
      )}
      {receipt !== null && <Secret receipt={receipt} onClose={() => setReceipt(null)} />}
    </>
  );
}
