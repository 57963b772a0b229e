import { useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { admin } from '../../api/admin';
import { bytes, percent } from '../../format';
import { useMay } from '../../frame/session';
import { Failure, Loading } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { Select, TextField } from '../../parts/Field';
import { Note } from '../../parts/State';
import { useSaving } from '../../parts/useSaving';
import { fullness, useBucketReports } from '../../store/usage';
import css from './Settings.module.css';

const Units = [
  { value: '1e12', text: 'TB' },
  { value: '1e9', text: 'GB' },
  { value: '1e6', text: 'MB' },
];

function fieldsOf(quota: number | undefined) {
  if (quota === undefined) return { amount: '', unit: '1e9' };
  const unit = Units.find(u => quota >= Number(u.value))?.value ?? '1e6';
  return { amount: String(Number((quota / Number(unit)).toPrecision(5))), unit };
}

export function Quota({ bucket }: { bucket: string }) {
  const client = useQueryClient();
  const reports = useBucketReports(bucket);
  const maySet = useMay()('admin:SetBucketQuota');
  const { isBusy, error, save } = useSaving();
  const [draft, setDraft] = useState<ReturnType<typeof fieldsOf> | null>(null);
  if (reports.isPending) return <Loading rows={1} />;
  if (reports.isError) return <Failure error={reports.error} retry={() => void reports.refetch()} />;

  const report = reports.data.byName.get(bucket);
  const shown = draft ?? fieldsOf(report?.quota);
  const size = draft === null ? (report?.quota ?? 0) : Math.round(Number(shown.amount) * Number(shown.unit));
  const full = fullness(report && { ...report, quota: size });
  const daily = report?.growth ? Math.round(report.growth / (report.sizes.length - 1)) : 0;
  const set = async (to: number) => {
    await admin.setQuota(bucket, to);
    await client.invalidateQueries({ queryKey: ['buckets'] });
    setDraft(null);
  };

  return (
    <form
      className={css.stack}
      onSubmit={e => {
        e.preventDefault();
        void save(
          () => set(size),
          size === 0 ? 'The quota was removed.' : `The quota was set to ${bytes(size)}.`,
          () => set(report?.quota ?? 0),
        );
      }}>
      <div className={css.quota}>
        <TextField
          label="Maximum bucket size"
          isBare
          type="number"
          min={0.000001}
          max={1e6}
          step="any"
          placeholder={report?.usage || maySet ? 'none' : 'unknown'}
          disabled={!maySet}
          value={shown.amount}
          onChange={e => setDraft({ ...shown, amount: e.target.value })}
        />
        <Select
          label="Unit"
          isBare
          disabled={!maySet}
          options={Units}
          value={shown.unit}
          onChange={e => setDraft({ ...shown, unit: e.target.value })}
        />
        {report?.usage && (
          <p>
            {bytes(report.usage.size)} used
            {daily !== 0 && `, ${bytes(Math.abs(daily))} ${daily > 0 ? 'more' : 'less'} each day`}
          </p>
        )}
      </div>
      {full !== null && (
        <Note state={full < 1 ? 'warn' : 'bad'}>
          {full < 1 ? `The bucket uses ${percent(full)} of this quota.` : 'With this quota, the bucket rejects writes.'} Raise
          the quota, or delete objects or old versions.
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
