import { useInfiniteQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { sites, type Conflict, type Write } from '../../api/sites';
import { bytes, time, utc } from '../../format';
import { useMay } from '../../frame/session';
import { Loaded } from '../../parts/Answers';
import { Button, Link } from '../../parts/Button';
import { Ask } from '../../parts/Dialog';
import { Panel } from '../../parts/Panel';
import { Tag } from '../../parts/State';
import { Table } from '../../parts/Table';
import { objectsPath } from '../../routes';
import { Compare } from './Compare';
import css from './Sites.module.css';

const Reasons = {
  concurrent: 'written at two sites',
  locked: 'deleted at another site while locked',
  restored: 'restored from a backup',
  unfinished: 'left unfinished by a lost site',
};

function Made({ write, isCurrent }: { write: Write; isCurrent?: boolean }) {
  return (
    <span title={utc(write.time)}>
      <Tag state={isCurrent ? 'accent' : 'off'}>{write.site}</Tag> {time(write.time)}, {bytes(write.size)}
    </span>
  );
}

export function Conflicts() {
  const mayChange = useMay()('admin:SiteReplicationOperation');
  const [asked, setAsked] = useState<{ conflict: Conflict; isTaken: boolean } | null>(null);
  const [compared, setCompared] = useState<Conflict | null>(null);
  const log = useInfiniteQuery({
    queryKey: ['sites', 'conflicts'],
    queryFn: ({ pageParam, signal }) => sites.conflicts(pageParam, signal),
    initialPageParam: '',
    getNextPageParam: page => page.next,
    refetchInterval: 5_000,
  });
  const columns = [
    {
      name: 'Object',
      cell: ({ bucket, key }: Conflict) => (
        <Link to={objectsPath(bucket, key.slice(0, key.lastIndexOf('/') + 1), { key })} className="name-long">
          <strong>{bucket}</strong>/<bdi>{key}</bdi>
        </Link>
      ),
    },
    { name: 'Reason', cell: (c: Conflict) => Reasons[c.reason] },
    { name: 'Current version', cell: (c: Conflict) => (c.current === null ? 'none' : <Made write={c.current} isCurrent />) },
    { name: 'Other version', cell: (c: Conflict) => <Made write={c.kept} /> },
    {
      name: <span className="heard">Actions</span>,
      cell: (conflict: Conflict) => (
        <div className={css.actions}>
          <Button onClick={() => setCompared(conflict)}>Compare</Button>
          {mayChange && <Button onClick={() => setAsked({ conflict, isTaken: true })}>Use other version</Button>}
          {mayChange && !conflict.is_open && (
            <Button kind="quiet" onClick={() => setAsked({ conflict, isTaken: false })}>
              Delete other version
            </Button>
          )}
        </div>
      ),
    },
  ];

  return (
    <Panel title="Conflicts" note="The other version is kept for at least 30 days, and until the object is written again." isFlush>
      <Loaded query={log} rows={1}>
        {({ pages }) => {
          const rows = pages.flatMap(page => page.conflicts);
          return rows.length === 0 && !log.hasNextPage ? (
            <p className={css.inside}>There are no conflicts.</p>
          ) : (
            <Table<Conflict> label="Conflicts" rows={rows} rowKey={c => c.kept.id} columns={columns} />
          );
        }}
      </Loaded>
      {log.hasNextPage && (
        <p className={css.inside}>
          <Button onClick={() => void log.fetchNextPage()}>Show more</Button>
        </p>
      )}
      {compared !== null && <Compare conflict={compared} onClose={() => setCompared(null)} />}
      {asked !== null && (
        <Ask
          title={`${asked.conflict.bucket}/${asked.conflict.key}`}
          deed={asked.isTaken ? 'Replace object' : 'Delete version'}
          stay="Cancel"
          onDo={() => (asked.isTaken ? sites.restore : sites.drop)(asked.conflict).then(() => log.refetch())}
          onClose={() => setAsked(null)}>
          The version that {asked.conflict.kept.site} wrote at {time(asked.conflict.kept.time)}{' '}
          {asked.isTaken
            ? 'becomes the current version on all sites. Without versioning, the version that it replaces is lost.'
            : 'will be deleted from this site.'}
        </Ask>
      )}
    </Panel>
  );
}
