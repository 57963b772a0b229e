import { ApiError } from '../../api/request';
import type { Source } from '../../api/tables';
import { count } from '../../format';
import type { State } from '../../parts/State';
import { partsOf, quoted } from './statement';

/** The most urgent state comes first. */
const Marks: Record<string, State> = { stopped: 'bad', failing: 'warn', paused: 'off', running: 'ok' };

export const markOf = (state: string): State => Marks[state] ?? 'off';

export const lagOf = ({ lag }: { lag?: number }) => (lag === undefined ? 'unknown' : count(lag));

/** Counts the sources in the most urgent state. */
export function summarize(sources: Pick<Source, 'state'>[]): { mark: State; text: string } {
  for (const [state, mark] of Object.entries(Marks)) {
    const found = sources.filter(source => source.state === state).length;
    if (found > 0) return { mark, text: `${found} ${state}` };
  }

  return { mark: 'off', text: 'unknown' };
}

/** Whether the user may not list sources, or the node's release has none. */
export const isNotOffered = (error: unknown) => error instanceof ApiError && [403, 404, 501].includes(error.status);

/** Selects by topic, because the offsets and the counts outlive a source that is added again under another name. */
export const rejectedRowsOf = (source: Pick<Source, 'topic' | 'rejected_table'>) =>
  [
    'SELECT message, reason, kafka_partition, kafka_offset, timestamp',
    `FROM ${partsOf(source.rejected_table).map(quoted).join('.')}`,
    `WHERE topic = '${source.topic.replaceAll("'", "''")}'`,
    'ORDER BY timestamp DESC, kafka_partition, kafka_offset, part',
    'LIMIT 100',
  ].join('\n');
