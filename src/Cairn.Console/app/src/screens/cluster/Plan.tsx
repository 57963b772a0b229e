import { useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { admin } from '../../api/admin';
import { ApiError } from '../../api/request';
import type { Cluster, LayoutChange, LayoutPlan } from '../../api/types';
import { useMay } from '../../frame/session';
import { bytes, count, counted, duration, time } from '../../format';
import { Command, Failure } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { CellName } from '../../parts/CellName';
import { Panel } from '../../parts/Panel';
import { Note, Progress } from '../../parts/State';
import { Table } from '../../parts/Table';
import { toast } from '../../parts/toasts';
import { navigate } from '../../routes';
import { asCommand, bytesPerShard, flowsOf, sharesOf, type Share } from './change';
import { FlowChart } from './FlowChart';
import css from './Layout.module.css';

const MayFail = { zone: 'a whole zone', node: 'a whole node', drive: 'one drive', nothing: 'no drive' };

/** What a change would do, and the button that does it. */
export function Plan({
  plan,
  change,
  cluster,
  madeAt,
  again,
}: {
  plan: LayoutPlan;
  change: LayoutChange;
  cluster: Cluster | undefined;
  madeAt: number;
  again: () => void;
}) {
  const may = useMay();
  const client = useQueryClient();
  const [error, setError] = useState<unknown>(null);
  const [isBusy, setBusy] = useState(false);
  const size = bytesPerShard(cluster, plan);
  const figure = (shards: number) => (size === null ? counted(shards, 'shard') : bytes(shards * size));
  const shares = sharesOf(plan);
  const most = Math.max(...shares.map(s => Math.max(s.before, s.after)), 1);
  const begin = async () => {
    setBusy(true);
    setError(null);
    try {
      await admin.applyLayout({ ...change, epoch: plan.epoch });
      toast('The rebalance has started.');
      navigate('/cluster/layout');
    } catch (e) {
      setError(e);
    }

    setBusy(false);
    await client.invalidateQueries({ queryKey: ['layout'] });
  };

  return (
    <Panel
      title="Rebalance plan"
      note={
        <>
          For layout {plan.epoch}, created at {time(new Date(madeAt))}
        </>
      }>
      {plan.moves === 0 ? (
        <p className="second">This change does not move any data.</p>
      ) : (
        <div className={css.figures}>
          <div>
            <strong>{size === null ? count(plan.moves) : `about ${plan.estimate ? bytes(plan.estimate.bytes) : figure(plan.moves)}`}</strong>
            <span>{counted(plan.moves, 'partition shard')} to move</span>
          </div>
          {plan.estimate && (
            <div>
              <strong>{duration(plan.estimate.seconds)}</strong>
              <span>{plan.estimate.isPaceMeasured ? 'at the speed of the last rebalance' : 'assuming 50 MB/s per drive'}</span>
            </div>
          )}
          <div>
            <strong>no downtime</strong>
            <span>reads and writes continue</span>
          </div>
          {plan.mayFail && (
            <div>
              <strong>{MayFail[plan.mayFail]}</strong>
              <span>can fail during the move without stopping writes</span>
            </div>
          )}
        </div>
      )}
      {plan.warning && (
        <p role="alert">
          <strong>Warning:</strong> {plan.warning}
        </p>
      )}
      <FlowChart flows={flowsOf(plan)} figure={figure} />
      <div className={css.table}>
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
          <Button kind="main" isBusy={isBusy} onClick={() => void begin()}>
            Start rebalance
          </Button>
        )}
        <span className="note">You can stop the rebalance at any time and resume it later.</span>
      </footer>
      <Command>{asCommand(change, plan.epoch)}</Command>
    </Panel>
  );
}
