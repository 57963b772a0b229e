import { useState, type ReactNode } from 'react';
import { Failure } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { TextArea } from '../../parts/Field';
import { useSaving } from '../../parts/useSaving';
import css from './Settings.module.css';

/** A setting as its document; null: there is none. */
export function TextSetting({
  label,
  text,
  example,
  hint,
  onSave,
}: {
  label: string;
  text: string | null;
  /** What stands there when somebody begins one. */
  example: string;
  hint?: ReactNode;
  onSave: (text: string | null) => Promise<void>;
}) {
  const [draft, setDraft] = useState<string | null>(null);
  const { isBusy, error, save } = useSaving();
  const shown = draft ?? text;
  if (shown === null)
    return (
      <div>
        <Button onClick={() => setDraft(example)}>Open editor</Button>
      </div>
    );
  return (
    <form
      className={css.stack}
      onSubmit={e => {
        e.preventDefault();
        void save(() => onSave(shown), `${label} saved.`).then(isDone => {
          if (isDone) setDraft(null);
        });
      }}>
      <TextArea
        label={label}
        hint={hint}
        className={css.code}
        rows={Math.min(24, shown.split('\n').length + 1)}
        value={shown}
        onChange={e => setDraft(e.target.value)}
      />
      {error !== null && <Failure error={error} />}
      <div className={css.line}>
        {draft !== null && (
          <Button kind="main" type="submit" isBusy={isBusy}>
            Save
          </Button>
        )}
        {draft !== null && (
          <Button kind="quiet" onClick={() => setDraft(null)}>
            Discard
          </Button>
        )}
        {draft === null && text !== null && (
          <Button
            isBusy={isBusy}
            onClick={() =>
              void save(
                () => onSave(null),
                `${label} deleted.`,
                () => onSave(text),
              )
            }>
            Delete
          </Button>
        )}
      </div>
    </form>
  );
}
