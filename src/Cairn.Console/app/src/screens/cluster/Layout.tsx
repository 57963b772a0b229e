import { useQuery } from '@tanstack/react-query';
import { admin } from '../../api/admin';
import type { LayoutChange } from '../../api/types';
import { Page } from '../../frame/Page';
import { Empty, Loaded } from '../../parts/Answers';
import { Panel } from '../../parts/Panel';
import { navigate, useValues } from '../../routes';
import { useCluster, useLayout } from '../../store/queries';
import { isEmpty, readChange, writeChange } from './change';
import { Drain, TakeIn } from './Choices';
import { CodeChoice } from './CodeChoice';
import { Moving } from './Moving';
import { Plan } from './Plan';
import { useTabs } from './tabs';
import css from './Layout.module.css';

/** What would move where, before anything does. The choice is in the address. */
export function Layout() {
  const layout = useLayout();
  const cluster = useCluster();
  const tabs = useTabs();
  const [values] = useValues();
  const change = readChange(values, layout.data?.candidates.map(c => c.node));
  const set = (next: LayoutChange) => navigate(`/cluster/layout?${writeChange(next)}`, { replace: true });
  const plan = useQuery({
    queryKey: ['layout', 'plan', writeChange(change), layout.data?.epoch],
    queryFn: () => admin.planLayout(change),
    enabled: !isEmpty(change) && layout.data !== undefined,
    placeholderData: old => old,
  });

  return (
    <Page crumbs={[{ text: 'Cluster', to: '/cluster' }, { text: 'Layout and erasure code' }]} tabs={tabs}>
      <header className={css.head}>
        <h1>Layout and erasure code</h1>
        <p className="second">Preview which data would move. Nothing changes until you start, and clients are not affected.</p>
      </header>
      <Loaded query={layout} rows={2} height={160}>
        {l => (
          <div className={css.columns}>
            <div className={css.stack}>
              <TakeIn layout={l} change={change} set={set} />
              {l.code !== undefined && <CodeChoice layout={l} change={change} set={set} />}
              <Drain layout={l} cluster={cluster.data} change={change} set={set} />
            </div>
            <div className={css.stack}>
              {l.state !== 'at rest' && <Moving layout={l} cluster={cluster.data} />}
              {isEmpty(change) ? (
                l.state === 'at rest' && (
                  <Panel>
                    <Empty title="Select drives to add or drain, or another erasure code.">
                      The plan shows the erasure code, the capacity and the tolerated failures, before and after.
                    </Empty>
                  </Panel>
                )
              ) : (
                <Loaded query={plan} rows={1} height={320}>
                  {p => (
                    <Plan
                      plan={p}
                      change={change}
                      madeAt={plan.dataUpdatedAt}
                      isOutdated={plan.isPlaceholderData}
                      again={() => void plan.refetch()}
                    />
                  )}
                </Loaded>
              )}
            </div>
          </div>
        )}
      </Loaded>
    </Page>
  );
}
