import type { Verdict } from '../../api/types';
import { counted } from '../../format';

type Safety = NonNullable<Verdict['safety']>;

function describe(margin: Safety['reads'], safety: Safety): string {
  if (margin === undefined) return 'may fail now';
  if (margin.drives === 0) return 'do not survive the loss of a drive';
  const units = [counted(margin.drives, 'drive')];
  if (safety.nodes > 1) units.push(counted(margin.nodes, 'node'));
  if (safety.zones > 1) units.push(counted(margin.zones, 'zone'));
  return `survive the loss of ${units.join(', or ')}`;
}

/** How many drives, nodes and zones can fail before reads fail, and before writes fail. */
export function Margins({ safety }: { safety: Safety }) {
  return (
    <p className="note">
      Reads {describe(safety.reads, safety)}. Writes {describe(safety.writes, safety)}.
      {!safety.accepts.standard && safety.accepts.deletes && ' Deletes work.'}
    </p>
  );
}
