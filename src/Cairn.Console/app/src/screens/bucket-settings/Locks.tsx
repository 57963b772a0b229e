import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { s3, s3Xml } from '../../api/s3';
import { counted } from '../../format';
import { Failure, Loading } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { Ask } from '../../parts/Dialog';
import { Select, TextField } from '../../parts/Field';
import { Note } from '../../parts/State';
import { orNull, useVersioning } from '../buckets/bucket';
import { useSaving } from '../../parts/useSaving';
import css from './Settings.module.css';

interface Retention {
  mode: '' | 'GOVERNANCE' | 'COMPLIANCE';
  days: number;
}

/** Null: the bucket has no locks. */
export function useLocks(bucket: string) {
  return useQuery({
    queryKey: ['bucket', bucket, 'locks'],
    queryFn: async ({ signal }): Promise<Retention | null> => {
      const xml = await orNull(
        s3Xml('GET', bucket, '', { 'object-lock': '' }, { signal }),
        'ObjectLockConfigurationNotFoundError',
      );
      if (xml === null) return null;
      const rule = xml.first('Rule')?.first('DefaultRetention');
      return {
        mode: (rule?.text('Mode') ?? '') as Retention['mode'],
        days: rule?.number('Days') || (rule?.number('Years') ?? 0) * 365,
      };
    },
  });
}

async function put(bucket: string, { mode, days }: Retention): Promise<void> {
  const rule = mode === '' ? '' : `<Rule><DefaultRetention><Mode>${mode}</Mode><Days>${days}</Days></DefaultRetention></Rule>`;
  await s3(
    'PUT',
    bucket,
    '',
    { 'object-lock': '' },
    {
      body:
        '<ObjectLockConfiguration xmlns="http://s3.amazonaws.com/doc/2006-03-01/"><ObjectLockEnabled>Enabled</ObjectLockEnabled>' +
        `${rule}</ObjectLockConfiguration>`,
    },
  );
}

export function Locks({ bucket }: { bucket: string }) {
  const client = useQueryClient();
  const locks = useLocks(bucket);
  const versioning = useVersioning(bucket);
  const { isBusy, error, save } = useSaving();
  const [draft, setDraft] = useState<Retention | null>(null);
  const [isAsking, ask] = useState(false);
  if (locks.isPending) return <Loading rows={1} />;
  if (locks.isError) return <Failure error={locks.error} retry={() => void locks.refetch()} />;

  const change = async (to: Retention) => {
    await put(bucket, to);
    await client.invalidateQueries({ queryKey: ['bucket', bucket] });
    setDraft(null);
  };
  if (locks.data === null) {
    return (
      <>
        <Note state="off" action={versioning.data === 'Enabled' && <Button onClick={() => ask(true)}>Enable Object Lock</Button>}>
          Object Lock is disabled.{versioning.data !== 'Enabled' && ' To enable it, enable versioning first.'}
        </Note>
        {isAsking && (
          <Ask
            title="Enable Object Lock?"
            deed="Enable permanently"
            stay="Cancel"
            onClose={() => ask(false)}
            onDo={() => change({ mode: '', days: 0 })}>
            This does not lock any object yet. Afterward, you cannot disable Object Lock or suspend versioning.
          </Ask>
        )}
      </>
    );
  }

  const shown = draft ?? locks.data;
  return (
    <form
      className={css.stack}
      onSubmit={e => {
        e.preventDefault();
        void save(
          () => change(shown),
          shown.mode === ''
            ? 'Default retention is disabled.'
            : `New versions are locked for ${counted(shown.days, 'day')}.`,
        );
      }}>
      <div className={css.line}>
        <Select
          label="Default retention for new versions"
          value={shown.mode}
          onChange={e => setDraft({ days: shown.days || 30, mode: e.target.value as Retention['mode'] })}
          options={[
            { value: '', text: 'None' },
            { value: 'GOVERNANCE', text: 'Governance: authorized users can bypass it' },
            { value: 'COMPLIANCE', text: 'Compliance: nobody can bypass it' },
          ]}
        />
        {shown.mode !== '' && (
          <TextField
            label="Days"
            type="number"
            min={1}
            max={36500}
            required
            value={shown.days || ''}
            onChange={e => setDraft({ ...shown, days: Number(e.target.value) })}
          />
        )}
      </div>
      {shown.mode === 'COMPLIANCE' && draft !== null && (
        <Note state="warn">
          Nobody can delete new versions or free their space for {counted(shown.days, 'day')}. Test with governance mode
          first.
        </Note>
      )}
      {error !== null && <Failure error={error} />}
      {draft !== null && (
        <div className={css.line}>
          <Button kind="main" type="submit" isBusy={isBusy}>
            Save
          </Button>
          <Button kind="quiet" onClick={() => setDraft(null)}>
            Discard
          </Button>
        </div>
      )}
    </form>
  );
}
