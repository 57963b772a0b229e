import { useState, type ChangeEvent } from 'react';
import { tables, type SourceOutcome, type SourcePreview } from '../../api/tables';
import { Failure } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { Buttons } from '../../parts/Dialog';
import { Check, PasswordField, Select, TextArea, TextField } from '../../parts/Field';
import { Note } from '../../parts/State';
import { Table } from '../../parts/Table';
import { useSaving } from '../../parts/useSaving';
import css from './Import.module.css';
import { EmptyDraft, toRequest, type Draft } from './sources';

const choices = (...values: string[]) => values.map(value => ({ value, text: value }));

/** Adds a source, after the user has seen the first rows that its mapping gives. */
export function SourceForm({ taken, onDone }: { taken: string[]; onDone: () => void }) {
  const [draft, setDraft] = useState(EmptyDraft);
  const [trial, setTrial] = useState<{ draft: Draft; outcome: SourceOutcome } | null>(null);
  const { isBusy, error, save } = useSaving();
  const name = draft.name.trim();
  const isTaken = taken.includes(name);
  const outcome = trial?.draft === draft ? trial.outcome : null;
  const text = (field: Exclude<keyof Draft, 'metadata' | 'tls'>) => ({
    value: draft[field],
    onChange: (e: ChangeEvent<{ value: string }>) => setDraft({ ...draft, [field]: e.target.value }),
  });
  const check = (field: 'metadata' | 'tls') => ({ checked: draft[field], onChange: () => setDraft({ ...draft, [field]: !draft[field] }) });
  const submit = async () => {
    if (outcome === null) {
      await save(async () => setTrial({ draft, outcome: await tables.putSource(name, { ...toRequest(draft), dry_run: true }) }));
    } else if (await save(() => tables.putSource(name, toRequest(draft)), `Added the source ${name}.`)) {
      onDone();
    }
  };

  return (
    <form
      className={css.form}
      onSubmit={e => {
        e.preventDefault();
        void submit();
      }}>
      <div className={css.grid}>
        <TextField label="Name" required pattern="[A-Za-z0-9].*" autoFocus error={isTaken && 'A source has this name.'} {...text('name')} />
        <TextField label="Brokers" required placeholder="kafka1:9092,kafka2:9092" {...text('brokers')} />
        <TextField label="Topic" required {...text('topic')} />
        <TextField label="Table" required hint="It is created if it does not exist." {...text('table')} />
        <Select label="Format" options={choices('json', 'connect', 'debezium')} {...text('format')} />
        <TextField label="Key" hint="Fields, separated by commas, or kafka_key." {...text('key')} />
        <TextField label="Time" hint="A field, with the unit of a number, as in created:ms." {...text('time')} />
        <TextField label="Delete" hint="Either tombstone or FIELD=VALUE." {...text('delete')} />
      </div>
      <Check {...check('metadata')}>Store Kafka's key, partition and offset</Check>
      <details>
        <summary>Start, TLS and SASL</summary>
        <div className={css.grid}>
          <TextField label="Start" placeholder="earliest" hint="It can also be latest, or a time." {...text('start')} />
          <TextField label="SASL user" {...text('user')} />
          <PasswordField label="SASL password" autoComplete="new-password" {...text('password')} />
          <Select label="SASL mechanism" options={choices('plain', 'sha256', 'sha512')} {...text('mechanism')} />
        </div>
        <Check {...check('tls')}>Use TLS</Check>
        {draft.tls && <TextArea label="CA certificates" hint="In PEM format. Leave it empty for a public CA." {...text('authority')} />}
      </details>
      {outcome?.warnings?.map(warning => (
        <Note key={warning} state="warn">
          {warning}
        </Note>
      ))}
      {outcome && <p role="status">{outcome.message}</p>}
      {outcome?.preview && outcome.preview.rows.length > 0 && <FirstRows preview={outcome.preview} />}
      <div className={css.footer}>
        {error !== null && <Failure error={error} />}
        <Buttons>
          <Button kind="main" type="submit" isBusy={isBusy} disabled={isTaken}>
            {outcome === null ? 'Preview rows' : 'Add source'}
          </Button>
          <Button onClick={onDone}>Cancel</Button>
        </Buttons>
      </div>
    </form>
  );
}

function FirstRows({ preview }: { preview: SourcePreview }) {
  type Row = SourcePreview['rows'][number];
  const notes = [...new Set(preview.rows.flatMap(row => row.note ?? []))];
  return (
    <div className={css.sample}>
      <Table
        label="First rows"
        rows={preview.rows.map((row, index) => ({ ...row, index }))}
        rowKey={row => String(row.index)}
        columns={[
          { name: 'Message', cell: row => `${row.partition}/${row.offset}` },
          { name: 'Action', cell: row => row.action },
          ...preview.columns.map((column, index) => ({
            name: (
              <>
                {column.name} <span className="note">{column.type}</span>
              </>
            ),
            cell: (row: Row) => row.values[index],
          })),
        ]}
      />
      {notes.map(note => (
        <p key={note} className="note">
          {note}
        </p>
      ))}
    </div>
  );
}
