import { useQuery } from '@tanstack/react-query';
import { useDeferredValue, useState } from 'react';
import { admin } from '../../api/admin';
import { bytes, count, counted } from '../../format';
import { useMay } from '../../frame/session';
import { Failure } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { Select, TextField } from '../../parts/Field';
import { Note } from '../../parts/State';
import { AsText } from './AsText';
import { forecast } from './forecast';
import { documentOf, nameRule, ruleXml, withRule, type Draft, type Subject } from './rules';
import { useSaving } from '../../parts/useSaving';
import css from './Settings.module.css';

const Things: Record<Subject, [string, string]> = {
  objects: ['object', 'objects'],
  versions: ['old version', 'old versions'],
  uploads: ['incomplete upload', 'incomplete uploads'],
};

/** A sentence with fields. The server says what the rule would remove, before there is a rule. */
export function NewRule({
  bucket,
  document,
  taken,
  hasVersions,
  onAdd,
  onClose,
}: {
  bucket: string;
  /** The rules that there are; null: none. */
  document: string | null;
  taken: string[];
  hasVersions: boolean;
  onAdd: (rule: string) => Promise<void>;
  onClose: () => void;
}) {
  const may = useMay();
  const [draft, setDraft] = useState<Draft>({ subject: 'objects', prefix: '', days: 30 });
  const { isBusy, error, save } = useSaving();
  const asked = useDeferredValue(draft);
  const isValid = Number.isInteger(draft.days) && draft.days > 0;
  const trial = useQuery({
    queryKey: ['bucket', bucket, 'lifecycle', 'draft', asked],
    enabled: isValid && may('admin:DataUsageInfo'),
    gcTime: 10_000,
    queryFn: async ({ signal }) => {
      // Whoever is typing still gets no answer for each letter.
      await new Promise(done => setTimeout(done, 300));
      return forecast(from => admin.tryLifecycleDraft(bucket, documentOf(ruleXml(asked, 'draft')), from), signal);
    },
  });

  const add = async () => {
    const id = nameRule(draft, taken);
    if (await save(() => onAdd(ruleXml(draft, id)), `The rule ${id} first runs at midnight UTC.`)) onClose();
  };
  return (
    <form
      className={css.rule}
      aria-label="Create rule"
      onSubmit={e => {
        e.preventDefault();
        void add();
      }}>
      <div className={css.sentence}>
        <span>Delete</span>
        <Select
          label="What to delete"
          isBare
          value={draft.subject}
          onChange={e => setDraft({ ...draft, subject: e.target.value as Subject })}
          options={(Object.keys(Things) as Subject[]).map(value => ({ value, text: Things[value][1] }))}
        />
        <span>under</span>
        <TextField
          label="Prefix"
          isBare
          placeholder="any prefix"
          value={draft.prefix}
          onChange={e => setDraft({ ...draft, prefix: e.target.value })}
        />
        <span>{draft.subject === 'versions' ? 'that were replaced' : 'that are'}</span>
        <TextField
          label="Days"
          isBare
          type="number"
          min={1}
          required
          className={css.days}
          value={draft.days || ''}
          onChange={e => setDraft({ ...draft, days: Number(e.target.value) })}
        />
        <span>{draft.subject === 'versions' ? 'days ago' : 'days old'}</span>
      </div>
      {isValid && trial.data && (
        <Note state={trial.data.count === 0 ? 'off' : 'warn'}>
          {trial.data.count === 0 ? (
            <>This rule would delete nothing {trial.data.isAll ? 'in the next run' : 'in the scanned part of the bucket'}.</>
          ) : (
            <>
              <strong>
                This rule would delete {trial.data.isAll ? '' : 'more than '}
                {counted(trial.data.count, ...Things[draft.subject])} ({bytes(trial.data.bytes)}) in the next run.
              </strong>
              {draft.subject === 'objects' &&
                (hasVersions
                  ? ' They remain as old versions and use space until another rule deletes them.'
                  : ' Deleted objects cannot be restored.')}
            </>
          )}
        </Note>
      )}
      {isValid && trial.isError && (
        <Failure title="Could not preview this rule." error={trial.error} retry={() => void trial.refetch()} />
      )}
      {error !== null && <Failure error={error} />}
      <div className={css.line}>
        <Button kind="main" type="submit" isBusy={isBusy} disabled={!isValid}>
          Create rule
        </Button>
        <Button onClick={onClose}>Cancel</Button>
        {taken.length > 0 && <span className="note">{count(taken.length)} of 1,000 rules</span>}
        {isValid && <AsText bucket={bucket} document={withRule(document, ruleXml(draft, nameRule(draft, taken)))} />}
      </div>
    </form>
  );
}
