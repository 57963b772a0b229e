import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { admin } from '../../api/admin';
import type { AccessKey, KeyReceipt, KeyUsage } from '../../api/types';
import { day, time, utc } from '../../format';
import { useMay, useSession } from '../../frame/session';
import { IconTrash } from '../../icons';
import { Failure } from '../../parts/Answers';
import { Button, IconButton } from '../../parts/Button';
import { Ask, Buttons, Dialog } from '../../parts/Dialog';
import { CellName } from '../../parts/CellName';
import { Select, Switch, TextField } from '../../parts/Field';
import { useChange, useKeys, useUsers } from './data';
import { List } from './List';
import { Secret } from './Secret';
import css from './Access.module.css';

export function Keys() {
  const may = useMay();
  const { isBusy, error, change } = useChange();
  const usage = useQuery({ queryKey: ['access', 'usage'], queryFn: admin.keyUsage }).data;
  const [isNew, begin] = useState(false);
  const [receipt, setReceipt] = useState<KeyReceipt | null>(null);
  const [doomed, doom] = useState<AccessKey | null>(null);
  return (
    <>
      {error !== null && (
        <div className={css.answer}>
          <Failure error={error} />
        </div>
      )}
      <List<AccessKey>
        one="access key"
        query={useKeys()}
        nameOf={k => k.accessKey}
        canAdd={may('admin:CreateServiceAccount')}
        onAdd={() => begin(true)}
        about="Applications sign requests with an access key. Give each one its own key, so that you can revoke it separately."
        columns={[
          {
            name: 'Access key',
            cell: k => (
              <CellName>
                <code>{k.accessKey}</code>
              </CellName>
            ),
          },
          { name: 'User', cell: k => k.user || 'root' },
          { name: 'Description', cell: k => <CellName>{k.description}</CellName> },
          { name: 'Created', cell: k => <span title={utc(k.created)}>{day(k.created)}</span> },
          { name: 'Last used', cell: k => usage && <LastUse usage={usage} accessKey={k.accessKey} /> },
          {
            name: 'Expires',
            cell: k =>
              k.expires ? <span title={utc(k.expires)}>{time(k.expires)}</span> : <span className="second">never</span>,
          },
          {
            name: 'Enabled',
            cell: k => (
              <Switch
                aria-label={`${k.accessKey} enabled`}
                checked={k.isEnabled}
                disabled={isBusy || !may('admin:UpdateServiceAccount')}
                onChange={e => void change(() => admin.enableKey(k.accessKey, e.target.checked))}
              />
            ),
          },
          {
            name: <span className="heard">Delete</span>,
            cell: k =>
              may('admin:RemoveServiceAccount') && (
                <IconButton label={`Delete ${k.accessKey}`} onClick={() => doom(k)}>
                  <IconTrash size={18} />
                </IconButton>
              ),
          },
        ]}
      />
      {isNew && (
        <NewKey
          onClose={() => begin(false)}
          onMade={made => {
            begin(false);
            setReceipt(made);
          }}
        />
      )}
      {receipt !== null && <Secret receipt={receipt} onClose={() => setReceipt(null)} />}
      {doomed !== null && (
        <Ask
          title={`Delete ${doomed.accessKey}?`}
          deed="Delete access key"
          stay="Cancel"
          onClose={() => doom(null)}
          onDo={async () => {
            await admin.removeKey(doomed.accessKey);
            await change(() => Promise.resolve(), `${doomed.accessKey} was deleted.`);
          }}>
          Applications that use this key lose access immediately. To find out who uses it, disable it first: you can enable
          it again.
        </Ask>
      )}
    </>
  );
}

/** Nodes forget uses when they restart, so no key is ever called unused. */
function LastUse({ usage, accessKey }: { usage: KeyUsage; accessKey: string }) {
  const last = Object.hasOwn(usage.lastUsed, accessKey) ? usage.lastUsed[accessKey] : undefined;
  if (last !== undefined) return <span title={utc(last)}>{time(last) + (usage.isComplete ? '' : ' or later')}</span>;
  return (
    <span className="second" title="Nodes lose this information when they restart.">
      {usage.isComplete ? `not since ${time(usage.since)}` : 'unknown: a node did not respond'}
    </span>
  );
}

const Lasts = [
  { value: '', text: 'never' },
  { value: '1', text: 'in a day' },
  { value: '30', text: 'in 30 days' },
  { value: '365', text: 'in a year' },
];

function NewKey({ onClose, onMade }: { onClose: () => void; onMade: (receipt: KeyReceipt) => void }) {
  const session = useSession();
  const users = useUsers().data ?? [];
  const [user, setUser] = useState(users.some(u => u.name === session.user) ? session.user : '');
  const [description, setDescription] = useState('');
  const [days, setDays] = useState('');
  const { isBusy, error, change } = useChange();
  return (
    <Dialog title="Create access key" onClose={onClose}>
      <form
        className={css.form}
        onSubmit={e => {
          e.preventDefault();
          void change(async () =>
            onMade(
              await admin.addKey({
                ...(user === '' ? {} : { user }),
                ...(description === '' ? {} : { description }),
                ...(days === '' ? {} : { expires: new Date(Date.now() + Number(days) * 86_400_000).toISOString() }),
              }),
            ),
          );
        }}>
        <Select
          label="Inherit permissions from"
          value={user}
          onChange={e => setUser(e.target.value)}
          options={[
            { value: '', text: session.isRoot ? 'root (full access)' : 'my user' },
            ...users.map(u => ({ value: u.name, text: u.name })),
          ]}
        />
        <TextField label="Description" value={description} onChange={e => setDescription(e.target.value)} />
        <Select label="Expires" value={days} onChange={e => setDays(e.target.value)} options={Lasts} />
        {error !== null && <Failure error={error} />}
        <Buttons>
          <Button kind="main" type="submit" isBusy={isBusy}>
            Create access key
          </Button>
          <Button onClick={onClose}>Cancel</Button>
        </Buttons>
      </form>
    </Dialog>
  );
}
