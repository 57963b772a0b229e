import { useState } from 'react';
import { metadataTables, type MetadataTable } from '../../api/inventory';
import { counted, duration } from '../../format';
import { Failure } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { Ask, Buttons } from '../../parts/Dialog';
import { Switch, TextField } from '../../parts/Field';
import { Facts } from '../../parts/Panel';
import { StateWord, type State } from '../../parts/State';
import { useSaving } from '../../parts/useSaving';
import { literal } from '../../sql';
import { launch } from '../tables/launch';
import { useInventory } from './useInventory';
import css from './Settings.module.css';

/** The shortest retention that S3 accepts. */
const MinJournalDays = 7;

const States: Record<string, [State, string]> = {
  CREATING: ['work', 'Starting'],
  BACKFILLING: ['work', 'Adding the existing objects'],
  ACTIVE: ['ok', 'Active'],
  FAILED: ['bad', 'Failed'],
};

export function Inventory({ bucket }: { bucket: string }) {
  const { data, error: readError, refetch } = useInventory(bucket);
  const { isBusy, error, save } = useSaving();
  const [isAsking, ask] = useState(false);
  const change = (request: Promise<unknown>, message: string) => void save(() => request.then(() => refetch()), message);
  const enable = () => change(metadataTables.create(bucket, MinJournalDays), 'The inventory and the journal are enabled.');
  const show = (table: string, order: string) => launch(`SELECT *\nFROM ${table}(${literal(bucket)})\nORDER BY ${order}\nLIMIT 100`);

  if (readError) return <Failure error={readError} needs="s3:GetBucketMetadataTableConfiguration" retry={() => void refetch()} />;
  return (
    <>
      <Switch checked={Boolean(data)} disabled={isBusy || data === undefined} onChange={e => (e.target.checked ? enable() : ask(true))}>
        Keep an inventory and a journal
      </Switch>
      <p className="note">
        The inventory has a row for each object version, and the journal has a row for each change.
        {data === null && ' Enabling them prevents a rollback to a release that lacks them.'}
      </p>
      {data && (
        <>
          <Facts
            items={[
              ['Inventory', <Status table={data.inventory} />],
              ['Journal', <Status table={data.journal} />],
              ['Lag', data.lagSeconds !== null && describeLag(data.lagSeconds)],
            ]}
          />
          <Buttons>
            {data.inventory === null && (
              <Button disabled={isBusy} onClick={() => change(metadataTables.enableInventory(bucket), 'The inventory is enabled.')}>
                Enable inventory
              </Button>
            )}
            {data.inventory?.status === 'ACTIVE' && <Button onClick={() => show('bucket_inventory', 'key')}>Query inventory</Button>}
            {data.journal.status === 'ACTIVE' && (
              <Button onClick={() => show('bucket_journal', 'record_timestamp DESC')}>Query journal</Button>
            )}
          </Buttons>
          <Retention
            key={data.journalDays}
            days={data.journalDays}
            onSave={days => change(metadataTables.setJournalDays(bucket, days), 'The retention of the journal is saved.')}
          />
        </>
      )}
      {error !== null && <Failure error={error} />}
      {isAsking && (
        <Ask
          title="Delete the inventory and the journal?"
          deed="Delete both tables"
          stay="Cancel"
          onDo={() => metadataTables.remove(bucket).then(() => refetch())}
          onClose={() => ask(false)}>
          The journal's records are lost permanently. The objects in the bucket are not affected.
        </Ask>
      )}
    </>
  );
}

const describeLag = (seconds: number) => (seconds < 60 ? counted(Math.ceil(seconds), 'second') : duration(seconds));

function Status({ table }: { table: MetadataTable | null }) {
  if (table === null) return <StateWord state="off">Off</StateWord>;
  const [state, text] = States[table.status] ?? ['warn', table.status];
  return <StateWord state={state}>{table.error === null ? text : `${text}: ${table.error}`}</StateWord>;
}

function Retention({ days, onSave }: { days: number | null; onSave: (days: number | null) => void }) {
  const [text, setText] = useState(String(days ?? ''));
  const chosen = text === '' ? null : Number(text);
  return (
    <form
      className={css.line}
      onSubmit={e => {
        e.preventDefault();
        onSave(chosen);
      }}>
      <TextField
        label="Days to keep journal records"
        type="number"
        min={MinJournalDays}
        placeholder="forever"
        value={text}
        onChange={e => setText(e.target.value)}
      />
      <Button type="submit" disabled={chosen === days}>
        Save retention
      </Button>
    </form>
  );
}
