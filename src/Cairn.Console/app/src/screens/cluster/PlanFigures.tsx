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

/** The cost of a change. */
export function PlanFigures({ plan }: { plan: LayoutPlan }) {
  if (plan.moves === 0 && !plan.changesCode) return <p className="second">This change does not move any data.</p>;
  const moved = plan.estimate === undefined ? count(plan.moves) : `about ${bytes(plan.estimate.bytes)}`;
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
      {plan.mayFail && <Figure value={MayFail[plan.mayFail]}>can fail during the move without stopping writes</Figure>}
    </div>
  );
}
