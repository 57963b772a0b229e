import type { Cluster, Layout } from '../../api/types';
import { Page } from '../../frame/Page';
import { useMay } from '../../frame/session';
import { counted } from '../../format';
import { IconPlus } from '../../icons';
import { Loaded } from '../../parts/Answers';
import { ButtonLink } from '../../parts/Button';
import { Panel } from '../../parts/Panel';
import { Mark, Note, type State } from '../../parts/State';
import { navigate, useValues } from '../../routes';
import { describeCode } from '../../store/code';
import { driveStanding, findDrive } from '../../store/health';
import { useCluster, useLayout } from '../../store/queries';
import { goingOn } from '../../store/work';
import { Cairns } from './Cairns';
import { DrivePanel, NodePanel } from './Details';
import { GoingOn } from './GoingOn';
import { useTabs } from './tabs';
import css from './Nodes.module.css';

const legend: [State, string][] = [
  ['ok', 'healthy'],
  ['work', 'healing'],
  ['warn', 'with warnings'],
  ['bad', 'offline or failed'],
];

/** Zones, cairns, stones, and what the nodes are busy with. */
export function Nodes() {
  const cluster = useCluster();
  const layout = useLayout();
  const tabs = useTabs();
  const [values] = useValues();
  const c = cluster.data;
  const drive = findDrive(c, values.get('drive'));
  const node = c?.nodes.find(n => n.name === values.get('node'));
  const close = () => navigate('/cluster');
  const side =
    drive !== null ? (
      <DrivePanel key={drive.drive.id} {...drive} layout={layout.data} onClose={close} />
    ) : node !== undefined ? (
      <NodePanel key={node.name} node={node} cluster={c!} onClose={close} />
    ) : undefined;

  return (
    <Page crumbs={[{ text: 'Cluster' }]} tabs={tabs} side={side}>
      <Loaded query={cluster} rows={2} height={220}>
        {data => <Machines cluster={data} layout={layout.data} open={values.get('drive') ?? values.get('node')} />}
      </Loaded>
    </Page>
  );
}

function Machines({ cluster: c, layout, open }: { cluster: Cluster; layout: Layout | undefined; open: string | null }) {
  const may = useMay();
  const standings = c.nodes.flatMap(n => n.drives.map(d => driveStanding(d, n).state));
  const zones = new Set(c.nodes.map(n => n.zone ?? ''));
  const waiting = layout?.candidates ?? [];
  const newDrives = waiting.flatMap(w => w.drives).length;
  return (
    <div className={css.stack}>
      <header className={css.head}>
        <div>
          <h1>
            {counted(c.nodes.length, 'node')}, {counted(standings.length, 'drive')}
            {zones.size > 1 && `, ${counted(zones.size, 'zone')}`}
          </h1>
          <p className="second">Each stack is a node, and each stone is a drive. The fill shows used space.</p>
        </div>
        {may('admin:Rebalance') && (
          <ButtonLink to="/cluster/layout" icon={<IconPlus size={18} />}>
            Layout and erasure code
          </ButtonLink>
        )}
      </header>
      {waiting.length > 0 && (
        <Note state="work" action={<ButtonLink to="/cluster/layout?waiting">Review and add</ButtonLink>}>
          <strong>
            {counted(newDrives, 'new drive')} on {counted(waiting.length, 'node')}{' '}
            {newDrives === 1 ? 'is' : 'are'} waiting
          </strong>{' '}
          to join the store.
        </Note>
      )}
      <Panel>
        <Cairns cluster={c} isLarge open={open} />
        <footer className={css.legend}>
          <ul>
            {legend
              .map(([state, words]) => ({ state, words, n: standings.filter(s => s === state).length }))
              .filter(l => l.n > 0)
              .map(l => (
                <li key={l.state}>
                  <Mark state={l.state} />
                  {l.n} {l.words}
                </li>
              ))}
          </ul>
          <span>{describeCode(c.layout)}</span>
        </footer>
      </Panel>
      <Panel title="Background activity" isFlush>
        <GoingOn items={goingOn(c, layout)} />
      </Panel>
    </div>
  );
}
