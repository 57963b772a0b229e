import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { admin } from '../../api/admin';
import type { Cluster, Node } from '../../api/types';
import { Page } from '../../frame/Page';
import { useMay } from '../../frame/session';
import { Command, Failure, Loaded } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { CellName } from '../../parts/CellName';
import { Ask } from '../../parts/Dialog';
import { Panel } from '../../parts/Panel';
import { Note, StateWord } from '../../parts/State';
import { Table } from '../../parts/Table';
import { toast } from '../../parts/toasts';
import { nodeStanding } from '../../store/health';
import { useCluster } from '../../store/queries';
import { useTabs } from './tabs';
import { beginRolling, useRolling, type Rolling } from './useRolling';
import css from './Nodes.module.css';

/** Which release each node runs, and a restart of the node behind this page or of all in turn. */
export function Restart() {
  const cluster = useCluster();
  const tabs = useTabs();
  return (
    <Page crumbs={[{ text: 'Cluster', to: '/cluster' }, { text: 'Restart and update' }]} tabs={tabs}>
      <Loaded query={cluster} rows={1} height={220}>
        {c => <Versions cluster={c} />}
      </Loaded>
    </Page>
  );
}

function Versions({ cluster }: { cluster: Cluster }) {
  const may = useMay();
  const client = useQueryClient();
  const [asked, ask] = useState<'one' | 'all' | null>(null);
  const rolling = useRolling();
  const isRolling = rolling?.stop != null;
  const turn = useQuery({
    queryKey: ['cluster', 'restart', isRolling],
    queryFn: admin.restartTurn,
    refetchInterval: 5000,
    enabled: !isRolling,
  });
  const waitsFor = turn.isError ? ['The safety of a restart could not be checked.'] : turn.data?.waitsFor;
  const warnings =
    turn.data?.isVerified === false
      ? ['A node runs an older release, so hanging drives and broken links may go unnoticed.']
      : (turn.data?.warnings ?? []);
  // The node that serves this page goes last, so that the page can show the others.
  const inTurn = cluster.nodes.filter(n => n.drives.length > 0).map(n => n.name);
  inTurn.sort((a, b) => Number(a === cluster.answeredBy) - Number(b === cluster.answeredBy));
  const versions = new Set(cluster.nodes.map(n => n.version).filter(Boolean));
  const restart = async () => {
    await admin.restart();
    toast(`${cluster.answeredBy} is shutting down. Its supervisor will start it again.`);
    await client.invalidateQueries({ queryKey: ['cluster'] });
  };

  return (
    <div className={css.stack}>
      <header>
        <h1>
          {versions.size > 1 ? 'The nodes run different versions' : `All nodes run ${[...versions][0] ?? 'the same version'}`}
        </h1>
        <p className="second">Restart one node at a time, so that the others can serve the clients.</p>
      </header>
      {waitsFor !== undefined && waitsFor.length > 0 && (
        <Note state="warn">
          <strong>Do not restart yet.</strong> {waitsFor.join(' ')}
        </Note>
      )}
      {warnings.length > 0 && <Note state="warn">{warnings.join(' ')}</Note>}
      <Panel isFlush>
        <Table<Node>
          label="Nodes and their versions"
          rows={cluster.nodes}
          rowKey={n => n.name}
          columns={[
            { name: 'Node', cell: n => <CellName isMain>{n.name}</CellName> },
            { name: 'Version', cell: n => n.version ?? <span className="second">unknown</span> },
            {
              name: 'Status',
              cell: n => {
                // The last cluster status can be older than the restart, above all when the node that serves this page is down.
                if (isRolling && rolling.current === n.name && rolling.hasLeft) return <StateWord state="work">not ready</StateWord>;
                const s = nodeStanding(n);
                return <StateWord state={s.state}>{s.words}</StateWord>;
              },
            },
            {
              name: <span className="heard">Restart</span>,
              isNumber: true,
              cell: n =>
                isRolling ? (
                  <Turn node={n.name} rolling={rolling} />
                ) : (
                  n.name === cluster.answeredBy &&
                  may('admin:ServiceRestart') && <Button onClick={() => ask('one')}>Restart this node</Button>
                ),
            },
          ]}
        />
      </Panel>
      <Panel title="Rolling restart">
        <p className={`second ${css.before}`}>
          Each node shuts down gracefully. The next node restarts when the previous one is back and healing has finished.
        </p>
        <div className={css.stack}>
          {rolling?.stop ? (
            <div role="status">
              <Note state="work" action={<Button onClick={rolling.stop}>Stop rolling restart</Button>}>
                <strong>
                  {rolling.done.length} of {inTurn.length} nodes restarted. Keep this tab open.
                </strong>{' '}
                {rolling.waitsFor.length > 0 && `Waiting: ${rolling.waitsFor.join(' ')}`}
              </Note>
            </div>
          ) : (
            <>
              {rolling?.error !== undefined && <Failure title={`Restarted: ${rolling.done.join(', ') || 'none'}.`} error={rolling.error} />}
              {rolling !== null && rolling.error === undefined && waitsFor?.length === 0 && (
                <Note state="ok">All nodes are back online and healthy.</Note>
              )}
              {inTurn.length > 1 && may('admin:ServiceRestart') && (
                <div>
                  <Button kind="main" onClick={() => ask('all')}>
                    Start rolling restart
                  </Button>
                </div>
              )}
            </>
          )}
          <Command>{`cairn admin restart --rolling --endpoint ${cluster.nodes[0]?.address ?? `http://${cluster.answeredBy}`}`}</Command>
        </div>
      </Panel>
      {asked === 'all' && (
        <Ask
          title={`Restart ${inTurn.length} nodes one at a time?`}
          deed="Restart all nodes"
          stay="Cancel"
          onDo={async () => void beginRolling(inTurn)}
          onClose={() => ask(null)}>
          Each node's supervisor (systemd, Compose) must start it again. This tab controls the restart, and stops if a node is
          not back within five minutes. {warnings.join(' ')}
        </Ask>
      )}
      {asked === 'one' && (
        <Ask
          title={`Restart ${cluster.answeredBy}?`}
          deed="Restart node"
          stay="Cancel"
          onDo={restart}
          onClose={() => ask(null)}>
          The node shuts down gracefully, and its supervisor (systemd, Compose) must start it again.{' '}
          {cluster.nodes.length > 1
            ? 'The other nodes keep running. This node serves the console, which is unavailable until the node is back.'
            : 'It is the only node, so nothing can be read or written until it is back.'}{' '}
          {waitsFor?.join(' ')}
        </Ask>
      )}
    </div>
  );
}

function Turn({ node, rolling }: { node: string; rolling: Rolling }) {
  if (rolling.done.includes(node)) return <StateWord state="ok">restarted</StateWord>;
  if (rolling.current !== node) return <StateWord state="off">pending</StateWord>;
  return <StateWord state="work">{rolling.hasLeft ? 'restarting' : 'next'}</StateWord>;
}
