import { useEffect, useState } from 'react';
import { tables, TableError, type ImportOptions, type Preview } from '../../api/tables';
import { bytes, bytesOf, counted } from '../../format';
import { Failure } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { Buttons, Dialog } from '../../parts/Dialog';
import { TextField } from '../../parts/Field';
import { Note, Progress } from '../../parts/State';
import { toast } from '../../parts/toasts';
import { normalizeName, suggestName } from './import';
import { ImportFields } from './ImportFields';
import { ImportPreview } from './ImportPreview';
import { useUpload } from './useUpload';
import css from './Import.module.css';

const NameTaken = 'A table with this name already exists. Choose another name.';

interface Props {
  file: File;
  /** The names of the existing tables. */
  taken: string[];
  onCreated: (table: string) => void;
  onClose: () => void;
}

/** Creates a table from a file, after the user has seen how the server reads it with the chosen options. */
export function ImportDialog({ file, taken, onCreated, onClose }: Props) {
  const [name, setName] = useState(() => suggestName(file.name, taken));
  const [options, setOptions] = useState<ImportOptions>({});
  // The last preview stays after an error, so that the user can take back the type that caused it.
  const [shown, show] = useState<{ preview: Preview; options: ImportOptions } | null>(null);
  const [isLoading, setLoading] = useState(false);
  const [hasOptionsOpen, openOptions] = useState(false);
  const { share, error, start } = useUpload();
  const table = normalizeName(name);
  const isTaken = !isLoading && taken.includes(table);
  const isCurrent = shown?.options === options;
  const isRejected = error instanceof TableError && error.status < 500;

  const preview = (next: ImportOptions) => {
    setOptions(next);
    void start(async transfer => show({ preview: await tables.preview(table, file, next, transfer), options: next }));
  };
  useEffect(() => preview(options), []);
  useEffect(() => {
    if (isRejected && error.message.includes('option')) openOptions(true);
  }, [error]);

  const create = async () => {
    setLoading(true);
    await start(async transfer => {
      // A load appends to an existing table, and someone may have created one while this dialog was open.
      if ((await tables.list(transfer.signal)).some(other => other.name === table)) throw new Error(NameTaken);
      const loaded = await tables.load(table, file, options, transfer);
      toast(`Created ${table} with ${counted(loaded.records_count, 'row')}.`);
      // The preview of a Parquet file checks only its first rows, so the load can have more warnings.
      const unseen = loaded.warnings.filter(text => !text.startsWith('New columns:') && !shown?.preview.warnings.includes(text));
      if (unseen.length > 0) toast(unseen.join(' '), { isBad: true });
      onCreated(table);
    });
    setLoading(false);
  };
  const cancel = () => {
    if (isLoading) toast(`The import was canceled. The table ${table} may already have been created.`);
    onClose();
  };

  return (
    <Dialog title={`Create a table from ${file.name}`} isWide onClose={cancel}>
      <form
        className={css.form}
        onSubmit={e => {
          e.preventDefault();
          if (isCurrent) void create();
          else preview(options);
        }}>
        <fieldset className={css.form} disabled={isLoading}>
          <TextField
            label="Table name"
            hint="The name can include a namespace, as in sales.orders."
            error={isTaken && NameTaken}
            required
            value={name}
            onChange={e => setName(e.target.value)}
          />
          {shown && (
            <ImportPreview preview={shown.preview} types={options['types'] ?? ''} onTypes={types => preview({ ...options, types })} />
          )}
          {isCurrent && <Warnings all={shown.preview.warnings} />}
          <details open={hasOptionsOpen} onToggle={e => openOptions(e.currentTarget.open)}>
            <summary>Options</summary>
            <ImportFields options={options} onChange={setOptions} />
          </details>
        </fieldset>
        <div className={css.footer}>
          {error !== null && <Failure error={isRejected ? error.message : error} />}
          {share !== null && <Progress label="Import" value={share < 1 ? share : null} />}
          <Buttons>
            <Button kind="main" type="submit" disabled={share !== null || isTaken || table === ''}>
              {isCurrent ? 'Create table' : 'Update preview'}
            </Button>
            <Button onClick={cancel}>Cancel</Button>
            <span role="status" className="note">
              {share !== null && describeProgress(file, share, isLoading)}
              {share === null && isCurrent && `${counted(shown.preview.records_count, 'row')} in ${bytes(file.size)}`}
            </span>
          </Buttons>
        </div>
      </form>
    </Dialog>
  );
}

function describeProgress(file: File, share: number, isLoading: boolean): string {
  if (share < 1) return `Sent ${bytesOf(Math.round(share * file.size), file.size)}${isLoading ? '' : ' for the preview'}`;
  return isLoading ? 'Writing the table…' : 'Detecting the types…';
}

function Warnings({ all }: { all: string[] }) {
  if (all.length === 0) return null;
  return (
    <Note state="warn">
      {all.map((warning, i) => (
        <p key={i} className="name-long">
          {warning}
        </p>
      ))}
    </Note>
  );
}
