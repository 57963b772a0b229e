import { ApiError } from '../../api/request';
import type { Source, SourceRequest } from '../../api/tables';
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

/** Writes a mapping as the options of the command line. */
export const mappingOf = ({ format, key, time, delete: deletes, metadata }: NonNullable<Source['mapping']>) =>
  [
    `--format ${format}`,
    ...key.map(field => `--key ${field}`),
    time && `--time ${time}`,
    deletes && `--delete ${deletes}`,
    metadata && '--metadata',
  ]
    .filter(Boolean)
    .join(' ');

/** The fields of the form for a new source. */
export const EmptyDraft = {
  name: '',
  brokers: '',
  topic: '',
  table: '',
  start: '',
  format: 'json',
  key: '',
  time: '',
  delete: '',
  metadata: false,
  user: '',
  password: '',
  mechanism: 'plain',
  tls: false,
  authority: '',
};

export type Draft = typeof EmptyDraft;

/** Omits the empty fields, which the server would refuse. */
export function toRequest(draft: Draft): SourceRequest {
  const { brokers, topic, table, start, format, time, delete: deletes, user, authority, tls, metadata } = draft;
  const texts = { brokers, topic, table, start, format, time, delete: deletes, cert_authority: tls ? authority : '' };
  return {
    ...Object.fromEntries(Object.entries(texts).flatMap(([name, text]) => (text.trim() === '' ? [] : [[name, text.trim()]]))),
    key: draft.key.split(',').flatMap(field => field.trim() || []),
    metadata,
    tls,
    ...(user + draft.password !== '' && { sasl: true, sasl_username: user, sasl_password: draft.password, sasl_mechanism: draft.mechanism }),
  };
}
