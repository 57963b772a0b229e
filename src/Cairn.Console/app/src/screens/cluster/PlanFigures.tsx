import type { LayoutPlan } from '../../api/types';
import { bytes, count, counted, duration } from '../../format';
import css from './Layout.module.css';

const MayFail = { zone: 'a whole zone', node: 'a whole node', drive: 'one drive', nothing: 'no drive' };

function Figure({ value, children }: { value: string; children: string }) {
  return (
    <div>
      <strong>{value}</strong>
      <span>{children}</span>
    </div>
  );
}

/** The cost of a change. `shardBytes` is the average size of a partition's shard, or null if it is unknown. */
export function PlanFigures({ plan, shardBytes }: { plan: LayoutPlan; shardBytes: number | null }) {
  if (plan.moves === 0 && !plan.changesCode) return <p className="second">This change does not move any data.</p>;
  const moved =
    shardBytes === null ? count(plan.moves) : `about ${bytes(plan.estimate?.bytes ?? plan.moves * shardBytes)}`;
  const reencoded = plan.reencodeBytes === undefined ? 'all data' : `about ${bytes(plan.reencodeBytes)}`;
  return (
    <div className={css.figures}>
      {plan.moves > 0 && <Figure value={moved}>{`${counted(plan.moves, 'partition shard')} to move`}</Figure>}
      {plan.changesCode && <Figure value={reencoded}>to re-encode</Figure>}
      {plan.neededBytes !== undefined && <Figure value={bytes(plan.neededBytes)}>of free space needed</Figure>}
      {plan.estimate && (
        <Figure value={duration(plan.estimate.seconds)}>
          {plan.estimate.isPaceMeasured ? 'at the speed of the last rebalance' : 'assuming 50 MB/s per drive'}
        </Figure>
      )}
      <Figure value="no downtime">reads and writes continue</Figure>
      {plan.mayFail && <Figure value={MayFail[plan.mayFail]}>can fail during the move without stopping writes</Figure>}
    </div>
  );
}
