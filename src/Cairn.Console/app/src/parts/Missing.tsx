import { names, time } from '../format';
import { Note } from './State';

/** Names the nodes that an answer lacks; nothing while all answer. */
export function Missing({ nodes, asOf }: { nodes: string[]; asOf: string }) {
  if (nodes.length === 0) return null;
  return (
    <Note state="warn">
      <strong>
        Without {names(nodes)}, as of {time(asOf)}.
      </strong>{' '}
      {nodes.length === 1 ? 'It does not answer, or runs' : 'They do not answer, or run'} an older release.
    </Note>
  );
}
