import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { sites, type Other, type Sites as Known } from '../../api/sites';
import { bytes, count, counted, names, time } from '../../format';
import { Page } from '../../frame/Page';
import { useMay } from '../../frame/session';
import { IconPlus } from '../../icons';
import { Empty, Failure, Loaded } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { Ask } from '../../parts/Dialog';
import { Panel } from '../../parts/Panel';
import { Note, StateWord } from '../../parts/State';
import { Table } from '../../parts/Table';
import { toast } from '../../parts/toasts';
import { useSaving } from '../../parts/useSaving';
import { AddSite } from './AddSite';
import { Conflicts } from './Conflicts';
import { Delay } from './Delay';
import { Rules } from './Rules';
import { SiteMap } from './SiteMap';
import { standing, verdict } from './verdict';
import css from './Sites.module.css';

export default function Sites() {
  const known = useQuery({ queryKey: ['sites'], queryFn: ({ signal }) => sites.read(signal), refetchInterval: 2_000 });
  const may = useMay();
  const [isAdding, setAdding] = useState(false);
  const add = (
    <Button kind="main" icon={<IconPlus size={18} />} onClick={() => setAdding(true)}>
      Add a site
    </Button>
  );

  return (
    <Page crumbs={[{ text: 'Sites' }]}>
      <Loaded query={known}>
        {now => {
          const [heading, sentence] = verdict(now);
          return now.own === null ? (
            <Empty title="Site replication is not set up" action={add}>
              Sites are stores in different locations that all accept writes and replicate them to each other. If one site is
              lost, the others keep running.
            </Empty>
          ) : (
            <div className={css.stack}>
              <header className={css.verdict}>
                <div>
                  <h1>{heading}</h1>
                  <p>{sentence}</p>
                </div>
                {add}
              </header>
              {now.federation.problems.map(problem => (
                <Note key={problem} state="warn">
                  {problem}
                </Note>
              ))}
              {now.federation.notes?.map(note => (
                <Note key={note} state="work">
                  {note}
                </Note>
              ))}
              {now.others.length > 0 && (
                <div className={css.pair}>
                  <Panel title="Replication lag">
                    <SiteMap own={now.own} others={now.others} />
                  </Panel>
                  {may('admin:Prometheus') && <Delay />}
                </div>
              )}
              {now.others.length > 0 && <Others known={now} onChange={known.refetch} />}
              <Conflicts />
              <Rules mode={now.federation.replication_mode} others={now.others} />
            </div>
          );
        }}
      </Loaded>
      {isAdding && <AddSite own={known.data?.own ?? null} onClose={() => setAdding(false)} />}
    </Page>
  );
}

function Others({ known, onChange }: { known: Known; onChange: () => Promise<unknown> }) {
  const may = useMay();
  const [removed, setRemoved] = useState<Other | null>(null);
  const { isBusy, error, save } = useSaving();
  const repair = async () => {
    const { unreached } = await sites.repair();
    toast(unreached.length === 0 ? 'The resync has started.' : `The resync has started, but ${names(unreached)} did not respond.`);
  };

  return (
    <Panel
      title="Other sites"
      isFlush
      note={
        may('admin:SiteReplicationResync') && (
          <Button isBusy={isBusy} onClick={() => void save(repair)}>
            Resync now
          </Button>
        )
      }>
      {error !== null && <Failure error={error} />}
      <Table<Other>
        label="Other sites"
        rows={known.others}
        rowKey={site => site.id}
        columns={[
          { name: 'Site', cell: site => <strong title={site.address}>{site.node_id}</strong> },
          { name: 'Status', cell: site => <StateWord state={standing(site).state}>{standing(site).text}</StateWord> },
          { name: 'Pending', isNumber: true, cell: site => (site.pending === null ? 'all' : count(site.pending)) },
          { name: 'Sent', isNumber: true, cell: site => bytes(site.bytes_sent) },
          { name: 'Complete until', cell: site => (site.complete_until ? time(site.complete_until) : 'not yet') },
          { name: 'Last resync', cell: site => (site.last_compared === null ? 'not yet' : time(site.last_compared)) },
          {
            name: <span className="heard">Actions</span>,
            cell: site =>
              may('admin:SiteReplicationRemove') &&
              site.state === 'failed' && (
                <Button kind="quiet" onClick={() => setRemoved(site)}>
                  Remove
                </Button>
              ),
          },
        ]}
      />
      {removed !== null && (
        <Ask
          title={`Remove ${removed.node_id}?`}
          deed="Remove site permanently"
          stay="Cancel"
          typed={removed.node_id}
          onDo={() => sites.remove(removed.id).then(onChange)}
          onClose={() => setRemoved(null)}>
          Writes that exist only at this site will never reach the remaining {counted(known.others.length, 'site')}. The site
          can rejoin only with empty drives.
        </Ask>
      )}
    </Panel>
  );
}
