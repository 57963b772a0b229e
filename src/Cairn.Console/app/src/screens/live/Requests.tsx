import type { Request } from '../../api/diagnostics';
import { query } from '../../api/request';
import { bytes } from '../../format';
import { Empty } from '../../parts/Answers';
import { useValues } from '../../routes';
import { addTrace, share, SlowMs, stateOf, subjectOf, took } from './entries';
import { List, timeColumn, type Column } from './List';
import { RequestDetails } from './RequestDetails';
import { Tools, useHold } from './Tools';
import { useStream } from './useStream';
import css from './Live.module.css';

/** What the trace and the audit both show of a request. */
export const requestColumns: Column<Request>[] = [
  { title: 'Code', className: css.code, cell: r => <b className={css[stateOf(r.status)]}>{r.status}</b> },
  { title: 'Operation', className: css.what, cell: r => r.operation },
  { title: 'Resource', className: css.wide, cell: subjectOf },
  { title: 'User', className: css.who, cell: r => <span className="second">{r.user ?? (r.accessKey ? 'not verified' : 'anonymous')}</span> },
];

const columns: Column<Request>[] = [
  timeColumn(false),
  ...requestColumns,
  {
    title: 'Size',
    className: css.figure,
    cell: r => r.receivedBytes + r.sentBytes > 0 && <span className="second">{bytes(r.receivedBytes + r.sentBytes)}</span>,
  },
  { title: 'Duration', className: css.figure, cell: r => <span className={r.durationMs >= SlowMs ? css.warn : ''}>{took(r.durationMs)}</span> },
];

export function Requests() {
  const [values] = useValues();
  const filter = { text: values.get('text'), errors: values.has('errors') || null, slowerThanMs: values.has('slow') ? SlowMs : null };
  const path = `trace${query({ api: 's3', spans: true, ...filter })}`;
  const stream = useStream(path, addTrace);
  const { rows, hold, button } = useHold(path, stream.value?.rows);
  return (
    <>
      <Tools
        first={button}
        placeholder="bucket, key, user, code or node"
        switches={{ errors: 'Errors', slow: 'Slow' }}
        note={stream.value && !stream.error && share(stream.value.recent)}
        file="requests.jsonl"
        rows={rows}
      />
      <List
        label="Requests"
        rows={rows}
        columns={columns}
        idOf={r => r.id}
        source={stream}
        onRead={hold}
        details={(request, close) => <RequestDetails request={request} onClose={close} />}
        empty={
          <Empty title={`Waiting for ${filter.errors ? 'failed ' : ''}requests${filter.text ? ` with “${filter.text}”` : ''}.`}>
            S3 requests to all nodes appear here as they complete{filter.slowerThanMs && `, if they took ${SlowMs} ms or more`}.
          </Empty>
        }
      />
    </>
  );
}
