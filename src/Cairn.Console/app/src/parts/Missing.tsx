import { names, time } from '../format';
import { Note } from './State';

/** Names the nodes that an answer lacks; nothing while all answer. */
export function Missing({ nodes, asOf }: { nodes: string[]; asOf: string }) {
  if (nodes.length === 0) return null;
  return (
    <Note state="warn">
      <strong>
        No data from {names(nodes)} as of {time(asOf)}.
      </strong>{' '}
      {nodes.length === 1 ? 'The node is not responding or runs' : 'The nodes are not responding or run'} an older version.
    </Note>
  );
}
