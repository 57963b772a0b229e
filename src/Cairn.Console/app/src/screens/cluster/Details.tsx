import { useQuery } from '@tanstack/react-query';
import { admin } from '../../api/admin';
import type { Cluster, Drive, DriveReport, Layout, Node } from '../../api/types';
import { useMay } from '../../frame/session';
import { bytesOf, count, counted, duration, percent, time } from '../../format';
import { Loaded } from '../../parts/Answers';
import { ButtonLink, Link } from '../../parts/Button';
import { Missing } from '../../parts/Missing';
import { Facts, SidePanel } from '../../parts/Panel';
import { Note, Progress, StateWord } from '../../parts/State';
import { Table } from '../../parts/Table';
import { driveName, driveStanding, isAway, nodeStanding } from '../../store/health';
import css from './Details.module.css';

/** A drive: how it stands in words, and what one can do about it. */
export function DrivePanel({
  node,
  drive,
  layout,
  onClose,
}: {
  node: Node;
  drive: Drive;
  layout: Layout | undefined;
  onClose: () => void;
}) {
  const may = useMay();
  const report = useQuery({ queryKey: ['drive', drive.id], queryFn: ({ signal }) => admin.drive(drive.id, signal), refetchInterval: 5_000 });
  const standing = driveStanding(drive, node);
  const place = layout?.drives.find(d => d.id === drive.id);
  const size = (drive.usedBytes ?? 0) + (drive.freeBytes ?? 0);
  const isLeaving = place?.duty === 'leaving';
  return (
    <SidePanel
      title={driveName(node, drive)}
      note={<StateWord state={standing.state}>{standing.words}</StateWord>}
      onClose={onClose}>
      {drive.problem && <Note state="bad">{drive.problem}</Note>}
      {standing.state === 'bad' && !drive.problem && (
        <Note state="bad">
          {isAway(node) ? (
            <>
              <strong>Bring {node.name} back online.</strong> Its drives catch up on missed writes automatically.
            </>
          ) : (
            <>
              <strong>Replace or remount this drive.</strong> The alert on the overview says how to rebuild its data.
            </>
          )}
        </Note>
      )}
      {drive.aside === 'lagging' && !isAway(node) && (
        <Note state="warn">
          <strong>This drive is much slower than the others.</strong> Slow drives often fail soon, so drain it while it is
          still readable.
        </Note>
      )}
      {standing.state === 'work' && (
        <div className={css.heal}>
          <Progress value={drive.healProgress} label="Healing" />
          <span className="note">
            {percent(drive.healProgress)}
            {drive.healRemainingSeconds !== undefined && `, ${duration(drive.healRemainingSeconds)} left`}
          </span>
        </div>
      )}
      {drive.unhealed && (
        <Note state="warn">
          Too few shards remain to heal <span className="mono name-long">{drive.unhealed}</span>.
        </Note>
      )}
      {may('admin:Rebalance') && !isLeaving && (
        <div>
          <ButtonLink kind="main" to={`/cluster/layout?drain=${encodeURIComponent(drive.id)}`}>
            Drain this drive
          </ButtonLink>
        </div>
      )}
      <Facts
        items={[
          ['Path', drive.path && <span className="mono">{drive.path}</span>],
          ['Used', size > 0 && `${bytesOf(drive.usedBytes!, size)}, ${percent(drive.usedBytes! / size)}`],
          ['Stores', report.data && `${count(report.data.holds)} of ${count(report.data.partitions)} partitions`],
          ['Draining', isLeaving && `${count(place.holds)} left to move`],
          ['Node', <Link to={`/cluster?node=${encodeURIComponent(node.name)}`}>{node.name}</Link>],
          ['ID', <span className="mono">{drive.id}</span>],
        ]}
      />
      <section>
        <h3>Calls to this drive since each node started</h3>
        <Loaded query={report}>
          {({ seenBy, missing, asOf }) => (
            <>
              <Table<DriveReport['seenBy'][number]>
                label="Calls to the drive"
                rows={seenBy}
                rowKey={s => s.node}
                columns={[
                  { name: 'From', cell: s => <span className="name-long">{s.node}</span> },
                  { name: 'Errors', isNumber: true, cell: s => count(s.errors) },
                  { name: 'Mean latency', isNumber: true, cell: s => (s.meanCallMs == null ? '–' : `${s.meanCallMs.toFixed(1)} ms`) },
                ]}
              />
              <Missing nodes={missing} asOf={asOf} />
            </>
          )}
        </Loaded>
      </section>
    </SidePanel>
  );
}

/** A node: who it is, how it is reached, and its background work. */
export function NodePanel({ node, cluster, onClose }: { node: Node; cluster: Cluster; onClose: () => void }) {
  const standing = nodeStanding(node);
  const busy = (node.jobs ?? []).filter(j => j.state !== 'idle');
  const clock = node.clockDeviationSeconds ?? 0;
  return (
    <SidePanel title={node.name} note={<StateWord state={standing.state}>{standing.words}</StateWord>} onClose={onClose}>
      {isAway(node) && (
        <Note state="bad">
          <strong>This node has not responded{node.silentSeconds !== undefined && ` for ${duration(node.silentSeconds)}`}.</strong>{' '}
          Check its power, network and log. The other nodes continue without it.
        </Note>
      )}
      {Math.abs(clock) > 1 && (
        <Note state="warn">
          <strong>
            Its clock is {Math.abs(clock).toFixed(1)} s {clock > 0 ? 'ahead' : 'behind'}.
          </strong>{' '}
          Set up NTP on this node.
        </Note>
      )}
      <Facts
        items={[
          ['Address', node.address && <span className="mono">{node.address}</span>],
          ['Zone', node.zone],
          ['Version', node.version],
          ['Round-trip time', node.roundTripMs !== undefined && `${node.roundTripMs.toFixed(1)} ms`],
          ['Drives', counted(node.drives.length, 'drive')],
          ['Console', node.name === cluster.answeredBy && 'served by this node'],
        ]}
      />
      <section>
        <h3>Background jobs</h3>
        {node.jobs === undefined ? (
          <p className="second">The node did not report its jobs.</p>
        ) : busy.length === 0 ? (
          <p className="second">No jobs are running.</p>
        ) : (
          <ul className={css.jobs}>
            {busy.map(j => (
              <li key={j.name + (j.drive ?? '')}>
                <StateWord state={j.state === 'failing' ? 'warn' : 'work'}>{j.name}</StateWord>
                <span className="number second">{j.progress !== undefined && percent(j.progress)}</span>
                {j.error !== undefined && j.state === 'failing' && (
                  <p className="note name-long">
                    {j.error} ({time(j.errorAt ?? '')})
                  </p>
                )}
              </li>
            ))}
          </ul>
        )}
      </section>
    </SidePanel>
  );
}
