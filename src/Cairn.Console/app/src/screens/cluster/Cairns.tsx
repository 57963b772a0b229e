import type { Cluster, Node } from '../../api/types';
import { percent } from '../../format';
import { Cairn, type Stone } from '../../parts/Cairn';
import { Link } from '../../parts/Button';
import { groupBy } from '../../store/group';
import { driveName, driveStanding, nodeStanding } from '../../store/health';
import css from './Cairns.module.css';

const ManyNodes = 24;

const usedShare = (d: { usedBytes?: number; freeBytes?: number }) =>
  d.usedBytes === undefined || d.freeBytes === undefined ? 0 : d.usedBytes / Math.max(1, d.usedBytes + d.freeBytes);

function stonesOf(node: Node, isLarge: boolean, open: string | null): Stone[] {
  return node.drives.map(drive => {
    const { state, words } = driveStanding(drive, node);
    return {
      id: drive.id,
      state,
      used: state === 'work' ? Math.max(0.05, drive.healProgress) : usedShare(drive),
      label: `${driveName(node, drive)}: ${words}, ${percent(usedShare(drive))} used`,
      isOpen: drive.id === open,
      ...(isLarge ? { to: `/cluster?drive=${encodeURIComponent(drive.id)}` } : {}),
    };
  });
}

/**
 * Each node is a cairn and each drive a stone, side by side with what fails together with them. The small ones are links to
 * their node; the large ones have a link for each drive. A small picture of many nodes has a stone for each node.
 */
export function Cairns({ cluster, isLarge = false, open = null }: { cluster: Cluster; isLarge?: boolean; open?: string | null }) {
  const zones = [...groupBy(cluster.nodes, n => n.zone ?? '')].sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }));
  const isDense = !isLarge && cluster.nodes.length > ManyNodes;
  return (
    <div className={css.zones}>
      {zones.map(([zone, nodes]) => (
        <div key={zone} className={css.zone} style={{ flexGrow: nodes.length }} data-large={isLarge || undefined}>
          {zone !== '' && <p className={`name ${css.label}`}>{zone}</p>}
          <div className={css.nodes}>
            {isDense ? (
              <Zone nodes={nodes} />
            ) : (
              nodes.map(node => {
                const { state, words } = nodeStanding(node);
                const name = (
                  <>
                    <span className={`name ${css.name}`}>{node.name}</span>
                    <span className={css[state]}>{words}</span>
                  </>
                );
                const to = `/cluster?node=${encodeURIComponent(node.name)}`;
                const cairn = (
                  <Cairn stones={stonesOf(node, isLarge, open)} isLarge={isLarge}>
                    {isLarge ? (
                      <Link to={to} className={css.node} aria-current={node.name === open ? 'true' : undefined}>
                        {name}
                      </Link>
                    ) : (
                      name
                    )}
                  </Cairn>
                );
                return isLarge ? (
                  <div key={node.name} className={css.large}>
                    {cairn}
                  </div>
                ) : (
                  <Link key={node.name} to={to} className={css.link}>
                    {cairn}
                  </Link>
                );
              })
            )}
          </div>
        </div>
      ))}
    </div>
  );
}

function Zone({ nodes }: { nodes: Node[] }) {
  const standings = nodes.map(node => ({ node, ...nodeStanding(node) }));
  const troubled = standings.filter(s => s.state !== 'ok');
  return (
    <Link to="/cluster" className={css.link}>
      <Cairn
        stones={standings.map(({ node, state }) => ({
          id: node.name,
          state,
          label: node.name,
          used: node.drives.reduce((sum, d) => sum + usedShare(d), 0) / Math.max(1, node.drives.length),
        }))}>
        {troubled.length === 0 ? (
          <span className={css.ok}>healthy</span>
        ) : (
          troubled.slice(0, 4).map(({ node, state, words }) => (
            <span key={node.name} className={css[state]}>
              {node.name} {words}
            </span>
          ))
        )}
        {troubled.length > 4 && <span className={css.ok}>and {troubled.length - 4} more</span>}
      </Cairn>
    </Link>
  );
}
