import { useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { admin } from '../../api/admin';
import type { Cluster, Layout as LayoutState } from '../../api/types';
import { useMay } from '../../frame/session';
import { counted } from '../../format';
import { Failure } from '../../parts/Answers';
import { Button, Link } from '../../parts/Button';
import { Panel } from '../../parts/Panel';
import { Progress } from '../../parts/State';
import { describeCode } from '../../store/code';
import { goingOn } from '../../store/work';
import css from './Layout.module.css';

/** A change that goes on, or that was stopped. */
export function Moving({ layout, cluster }: { layout: LayoutState; cluster: Cluster | undefined }) {
  const may = useMay();
  const client = useQueryClient();
  const [error, setError] = useState<unknown>(null);
  const going = goingOn(cluster, layout).find(g => g.id === 'layout');
  const isStopped = layout.state === 'stopped';
  const isCodeChange = cluster?.layout.codeChange !== undefined;
  const verbs = isCodeChange ? ['Pause change', 'Resume change'] : ['Stop rebalance', 'Resume rebalance'];
  const turn = async () => {
    setError(null);
    try {
      client.setQueryData(['layout'], await (isStopped ? admin.resumeLayout() : admin.stopLayout()));
    } catch (e) {
      setError(e);
    }
  };

  return (
    <Panel title={going?.title ?? 'Moving data to other drives'} note={going?.end}>
      <Progress
        value={going?.progress ?? null}
        label={isCodeChange ? 'Progress of this step' : 'Moved'}
        state={isStopped ? 'off' : 'work'}
      />
      <div className={css.begin}>
        <span className="second">
          {going?.detail}
          {layout.toDrop > 0 && ` ${counted(layout.toDrop, 'partition')} to drop`}
        </span>
        {may('admin:Rebalance') && <Button onClick={() => void turn()}>{verbs[isStopped ? 1 : 0]}</Button>}
      </div>
      {isCodeChange && <p className={css.remark}>{describeCode(cluster.layout)}</p>}
      {error !== null && <Failure error={error} />}
      <p className="note">
        See <Link to="/cluster">other background activity</Link>.
      </p>
    </Panel>
  );
}
