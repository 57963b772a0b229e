import { useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { admin } from '../../api/admin';
import { ApiError } from '../../api/request';
import type { LayoutChange, LayoutPlan } from '../../api/types';
import { useMay } from '../../frame/session';
import { bytes, counted, time } from '../../format';
import { Command, Failure } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { CellName } from '../../parts/CellName';
import { Panel } from '../../parts/Panel';
import { Note, Progress } from '../../parts/State';
import { Table } from '../../parts/Table';
import { toast } from '../../parts/toasts';
import { navigate } from '../../routes';
import { asCommand, bytesPerShard, flowsOf, sharesOf, type Share } from './change';
import { compare, type Comparison } from './comparison';
import { FlowChart } from './FlowChart';
import { PlanFigures } from './PlanFigures';
import css from './Layout.module.css';

/** What a change would do, and the button that does it. */
export function Plan({
  plan,
  change,
  madeAt,
  isOutdated,
  again,
}: {
  plan: LayoutPlan;
  change: LayoutChange;
  madeAt: number;
  /** The plan belongs to an earlier selection, and the new one is still being computed. */
  isOutdated: boolean;
  again: () => void;
}) {
  const may = useMay();
  const client = useQueryClient();
  const [error, setError] = useState<unknown>(null);
  const [isBusy, setBusy] = useState(false);
  const size = bytesPerShard(plan);
  // A new code changes the size of a shard, so the present average does not apply.
  const figure = (shards: number) =>
    size === null || plan.changesCode ? counted(shards, 'shard') : bytes(shards * size);
  const shares = sharesOf(plan);
  const most = Math.max(...shares.map(s => Math.max(s.before, s.after)), 1);
  const begin = async () => {
    setBusy(true);
    setError(null);
    try {
      await admin.applyLayout({ ...change, epoch: plan.epoch });
      toast(plan.changesCode ? 'The change of the erasure code has started.' : 'The rebalance has started.');
      navigate('/cluster/layout');
    } catch (e) {
      setError(e);
    }

    setBusy(false);
    await Promise.all(['cluster', 'layout'].map(key => client.invalidateQueries({ queryKey: [key] })));
  };

  return (
    <Panel
      title="Rebalance plan"
      note={
        <>
          For layout {plan.epoch}, created at {time(new Date(madeAt))}
        </>
      }>
      <PlanFigures plan={plan} />
      {plan.before && plan.after && (
        <div className={`${css.table} ${css.comparison}`}>
          <Table<Comparison>
            label="The store before and after"
            rows={compare(plan.before, plan.after)}
            rowKey={row => row.name}
            columns={[
              { name: 'Store', cell: row => row.name },
              { name: 'Before', cell: row => <span className="second">{row.before}</span> },
              { name: 'After', cell: row => (row.after === row.before ? row.after : <strong>{row.after}</strong>) },
            ]}
          />
        </div>
      )}
      {plan.notes?.map(note => (
        <p key={note} className={css.remark}>
          {note}
        </p>
      ))}
      {[...(plan.warning ? [plan.warning] : []), ...(plan.warnings ?? [])].map(warning => (
        <p key={warning} role="alert" className={`${css.remark} name-long`}>
          <strong>Warning:</strong> {warning}
        </p>
      ))}
      <FlowChart flows={flowsOf(plan)} figure={figure} />
      <div className={css.table} hidden={plan.changesCode && shares.length === 1}>
        <Table<Share>
          label="Data on each node before and after"
          rows={shares}
          rowKey={s => s.node}
          columns={[
            { name: 'Node', cell: s => <CellName isMain>{s.node}</CellName> },
            { name: 'Zone', cell: s => <span className="second">{s.zone}</span> },
            {
              name: 'Before and after',
              width: '38%',
              cell: s => (
                <div className={css.bars}>
                  <Progress value={s.before / most} label={`${s.node} before`} state="stone" />
                  <Progress value={s.after / most} label={`${s.node} after`} state="accent" />
                </div>
              ),
            },
            {
              name: 'Before',
              isNumber: true,
              cell: s => <span className="second">{s.before === 0 ? 'new' : figure(s.before)}</span>,
            },
            { name: 'After', isNumber: true, cell: s => (s.after === 0 ? 'empty' : figure(s.after)) },
          ]}
        />
      </div>
      {error !== null &&
        (error instanceof ApiError && error.code === 'LayoutChanged' ? (
          <Note
            state="warn"
            action={
              <Button
                onClick={() => {
                  setError(null);
                  again();
                }}>
                Refresh plan
              </Button>
            }>
            <strong>Someone else changed the layout.</strong> Your change was not applied. Review the new plan first.
          </Note>
        ) : (
          <Failure error={error} />
        ))}
      <footer className={css.begin}>
        {may('admin:Rebalance') && (
          <Button kind="main" isBusy={isBusy} disabled={isOutdated} onClick={() => void begin()}>
            {plan.changesCode ? `Start and change the code to ${plan.after?.code}` : 'Start rebalance'}
          </Button>
        )}
        <span className="note">
          {plan.changesCode
            ? 'You can pause and resume the change, but you cannot cancel it.'
            : 'You can stop the rebalance at any time and resume it later.'}
        </span>
      </footer>
      <Command>{asCommand(change, plan.epoch)}</Command>
    </Panel>
  );
}
