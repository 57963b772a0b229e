import { useState } from 'react';
import { IconPlus, IconX } from '../../icons';
import { Failure } from '../../parts/Answers';
import { Button, IconButton } from '../../parts/Button';
import { TextField } from '../../parts/Field';
import css from './Buckets.module.css';

/** Names and values that are saved together. */
export function TagEditor({
  what = 'tag',
  tags,
  most,
  onSave,
}: {
  /** What one of them is called. */
  what?: string;
  tags: [string, string][];
  most: number;
  /** False: the user has canceled, and the draft stays. */
  onSave: (tags: [string, string][]) => Promise<boolean | void>;
}) {
  const [draft, setDraft] = useState<[string, string][] | null>(null);
  const [error, setError] = useState<unknown>(null);
  const [isBusy, setBusy] = useState(false);
  const shown = draft ?? tags;
  const set = (at: number, to: [string, string] | null) =>
    setDraft(shown.flatMap((t, i) => (i !== at ? [t] : to === null ? [] : [to])));

  const save = async () => {
    setBusy(true);
    setError(null);
    try {
      const isSaved = await onSave(shown.filter(([name]) => name !== ''));
      if (isSaved !== false) setDraft(null);
    } catch (e) {
      setError(e);
    }

    setBusy(false);
  };

  return (
    <form
      className={css.tags}
      onSubmit={e => {
        e.preventDefault();
        void save();
      }}>
      {shown.map(([name, value], i) => (
        <div key={i} className={css.tag}>
          <TextField
            label={`Key of ${what} ${i + 1}`}
            isBare
            placeholder="Key"
            value={name}
            onChange={e => set(i, [e.target.value, value])}
          />
          <TextField
            label={`Value of ${what} ${i + 1}`}
            isBare
            placeholder="Value"
            value={value}
            onChange={e => set(i, [name, e.target.value])}
          />
          <IconButton label={`Remove ${what} ${i + 1}`} onClick={() => set(i, null)}>
            <IconX size={18} />
          </IconButton>
        </div>
      ))}
      {error !== null && <Failure error={error} />}
      <div className={css.tagDeeds}>
        {shown.length < most && (
          <Button icon={<IconPlus size={18} />} onClick={() => setDraft([...shown, ['', '']])}>
            Add {what}
          </Button>
        )}
        {draft !== null && (
          <Button kind="main" type="submit" isBusy={isBusy}>
            Save {what === 'tag' ? 'tags' : what}
          </Button>
        )}
        {draft !== null && (
          <Button
            kind="quiet"
            onClick={() => {
              setDraft(null);
              setError(null);
            }}>
            Discard
          </Button>
        )}
      </div>
    </form>
  );
}
