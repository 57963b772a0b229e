import { useInfiniteQuery } from '@tanstack/react-query';
import { readAudit, type Request } from '../../api/diagnostics';
import { query } from '../../api/request';
import { counted, names } from '../../format';
import { IconRefresh } from '../../icons';
import { Empty } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { Note } from '../../parts/State';
import { useValues } from '../../routes';
import { List, timeColumn, type Column } from './List';
import { RequestDetails } from './RequestDetails';
import { requestColumns } from './Requests';
import { Tools } from './Tools';
import css from './Live.module.css';

const columns: Column<Request>[] = [
  timeColumn(true),
  ...requestColumns,
  { title: 'Source IP', className: css.who, cell: r => <span className="mono second">{r.client}</span> },
];

export function Audit() {
  const [values] = useValues();
  const filter = {
    text: values.get('text'),
    errors: values.has('errors'),
    changes: !values.has('reads'),
    api: values.has('admin') ? 'admin' : null,
  };
  const audit = useInfiniteQuery({
    queryKey: ['audit', filter],
    queryFn: ({ pageParam, signal }) => readAudit(query({ ...filter, limit: 200, from: pageParam }), signal),
    initialPageParam: null as string | null,
    getNextPageParam: page => page.next,
    // Each page has the nodes read their files, so it happens only on request.
    refetchOnWindowFocus: false,
    gcTime: 0,
  });
  const pages = audit.data?.pages;
  const rows = pages?.flatMap(p => p.requests);
  const lost = pages?.reduce((all, p) => all + p.lost, 0) ?? 0;
  const unrecorded = pages?.[0]!.unrecorded ?? [];
  const value = pages && { asOf: pages[0]!.asOf, missing: [...new Set(pages.flatMap(p => p.missing))] };
  const retry = () => void audit.refetch();
  return (
    <>
      <Tools
        first={
          <Button icon={<IconRefresh size={18} stroke={1.6} />} isBusy={audit.isRefetching} onClick={retry}>
            Refresh
          </Button>
        }
        placeholder="bucket, key, user, code or node"
        switches={{ errors: 'Errors', admin: 'Administration', reads: 'Include reads' }}
        note={rows && counted(rows.length, filter.changes ? 'change' : 'request')}
        file="audit.jsonl"
        rows={rows}
      />
      <List
        label="Audit log"
        rows={rows}
        columns={columns}
        idOf={r => r.id}
        source={{ value, error: audit.error, retry }}
        details={(request, close) => <RequestDetails request={request} onClose={close} />}
        notes={
          <>
            {unrecorded.length > 0 && (
              <Note state="warn">
                <strong>There is no audit file on {names(unrecorded)}.</strong> Start each node with <code>--audit-file</code> to see
                its requests here.
              </Note>
            )}
            {lost > 0 && <Note state="warn">This period is missing {counted(lost, 'record')} that a node could not write or read.</Note>}
          </>
        }
        empty={
          <Empty title={`No record${filter.text ? ` with “${filter.text}”` : ''} was found${audit.hasNextPage ? ' so far' : ''}.`}>
            {filter.changes && 'Only changes are listed. “Include reads” widens the search.'}
          </Empty>
        }
      />
      {audit.hasNextPage && (
        <div className={css.more}>
          <Button isBusy={audit.isFetchingNextPage} onClick={() => void audit.fetchNextPage()}>
            Load older records
          </Button>
        </div>
      )}
    </>
  );
}
