import type { Verdict } from '../../api/types';
import { counted } from '../../format';

type Safety = NonNullable<Verdict['safety']>;

function describe(margin: Safety['reads'], safety: Safety, weakest: string): string {
  if (margin === undefined) return 'may fail now';
  if (margin.drives === 0 && margin.nodes === 0) return `do not survive the loss of ${weakest}`;
  const units = margin.drives === 0 ? [] : [counted(margin.drives, 'drive')];
  if (safety.nodes > 1) units.push(counted(margin.nodes, 'node'));
  if (safety.zones > 1) units.push(counted(margin.zones, 'zone'));
  return `survive the loss of ${units.join(', or ')}${margin.drives === 0 ? `, but not of ${weakest}` : ''}`;
}

function describeFailure(nodes: number): string {
  return nodes === 1 ? 'one more node fails' : `${nodes} more nodes fail`;
}

/** How many drives, nodes and zones can fail before reads fail, and before writes fail. */
export function Margins({ safety, sharesDisks }: { safety: Safety; sharesDisks: boolean }) {
  const [reads, reduced, writes] = [safety.reads, safety.reducedReads, safety.writes].map(margin =>
    describe(margin, safety, sharesDisks ? 'a shared disk' : 'a drive'),
  );
  const voters = safety.spareVoters;
  return (
    <p className="note">
      Reads {reads}. {reduced !== reads && `Reads with reduced redundancy ${reduced}. `}Writes {writes}.
      {!safety.accepts.standard && safety.accepts.deletes && ' Deletes work.'}
      {voters !== undefined &&
        voters < (safety.reads?.nodes ?? 0) &&
        ` If ${describeFailure(voters + 1)}, no other node can start, because a start needs a majority of the voters.`}
    </p>
  );
}
