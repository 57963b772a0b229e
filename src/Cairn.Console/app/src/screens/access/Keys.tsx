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
        about="Programs sign their requests with an access key. Give each program its own, so that one can be ended without the others."
        columns={[
          {
            name: 'Access key',
            cell: k => (
              <CellName>
                <code>{k.accessKey}</code>
              </CellName>
            ),
          },
          { name: 'Of', cell: k => k.user || 'root' },
          { name: 'For', cell: k => <CellName>{k.description}</CellName> },
          { name: 'Made', cell: k => <span title={utc(k.created)}>{day(k.created)}</span> },
          { name: 'Last used', cell: k => usage && <LastUse usage={usage} accessKey={k.accessKey} /> },
          {
            name: 'Ends',
            cell: k =>
              k.expires ? <span title={utc(k.expires)}>{time(k.expires)}</span> : <span className="second">never</span>,
          },
          {
            name: 'Works',
            cell: k => (
              <Switch
                aria-label={`${k.accessKey} works`}
                checked={k.isEnabled}
                disabled={isBusy || !may('admin:UpdateServiceAccount')}
                onChange={e => void change(() => admin.enableKey(k.accessKey, e.target.checked))}
              />
            ),
          },
          {
            name: <span className="heard">Remove</span>,
            cell: k =>
              may('admin:RemoveServiceAccount') && (
                <IconButton label={`Remove ${k.accessKey}`} onClick={() => doom(k)}>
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
          title={`Remove ${doomed.accessKey}?`}
          deed="Remove the key"
          stay="Keep it"
          onClose={() => doom(null)}
          onDo={async () => {
            await admin.removeKey(doomed.accessKey);
            await change(() => Promise.resolve(), `${doomed.accessKey} is removed.`);
          }}>
          Programs that use it are refused at once. To see first who uses it, switch it off: that can be taken back.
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
    <span className="second" title="Nodes remember this only while they run.">
      {usage.isComplete ? `not since ${time(usage.since)}` : 'not known: a node is missing'}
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
    <Dialog title="New access key" onClose={onClose}>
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
          label="It has the rights of"
          value={user}
          onChange={e => setUser(e.target.value)}
          options={[
            { value: '', text: session.isRoot ? 'root: everything' : 'myself' },
            ...users.map(u => ({ value: u.name, text: u.name })),
          ]}
        />
        <TextField label="What is it for?" value={description} onChange={e => setDescription(e.target.value)} />
        <Select label="It ends" value={days} onChange={e => setDays(e.target.value)} options={Lasts} />
        {error !== null && <Failure error={error} />}
        <Buttons>
          <Button kind="main" type="submit" isBusy={isBusy}>
            Make the key
          </Button>
          <Button onClick={onClose}>Cancel</Button>
        </Buttons>
      </form>
    </Dialog>
  );
}
