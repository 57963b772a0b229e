import type { MetricMark } from '../../api/types';
import { names, time, utc } from '../../format';
import { Page } from '../../frame/Page';
import { Loaded } from '../../parts/Answers';
import { Select, Switch } from '../../parts/Field';
import { Panel } from '../../parts/Panel';
import { useValues } from '../../routes';
import { groupBy } from '../../store/group';
import { useCluster } from '../../store/queries';
import { Chart } from './Chart';
import { allCharts, markColour } from './charts';
import { Missing, Ranges, useHistory } from './range';
import css from './Metrics.module.css';

const MostMarks = 6;

/** What the nodes have recorded of themselves. */
export default function Metrics() {
  const [values, set] = useValues();
  const history = useHistory();
  const nodes = useCluster().data?.nodes ?? [];
  return (
    <Page crumbs={[{ text: 'Metrics' }]}>
      <header className={css.head}>
        <div>
          <h1>Metrics</h1>
          <p className="second">Metrics are kept for 30 days. Drag across a chart to zoom all charts.</p>
        </div>
        <Switch checked={values.has('table')} onChange={e => set({ table: e.target.checked ? '' : null })}>
          Show as tables
        </Switch>
        <Select
          label="Node"
          isBare
          value={values.get('node') ?? ''}
          options={[{ value: '', text: 'All nodes' }, ...nodes.map(n => ({ value: n.name, text: n.name }))]}
          onChange={e => set({ node: e.target.value || null })}
        />
        <Ranges />
      </header>
      <Loaded query={history} rows={3} height={196}>
        {h => (
          <>
            <Missing history={h} />
            <Marks marks={h.marks} />
            <div className={css.charts}>
              {allCharts.map(kind => (
                <Panel key={kind.title}>
                  <Chart kind={kind} history={h} />
                </Panel>
              ))}
            </div>
          </>
        )}
      </Loaded>
    </Page>
  );
}

/** The newest events. What several nodes did in the same minute is one entry. */
function Marks({ marks }: { marks: MetricMark[] }) {
  return (
    <ul className={css.marks} aria-label="Recent events">
      {[...groupBy(marks, m => `${time(m.time)} ${m.text}`)].slice(-MostMarks).map(([key, same]) => (
        <li key={key} className="name-long" title={utc(same[0]!.time)} style={{ borderColor: `var(--${markColour(same[0]!.kind)})` }}>
          <span className="second">{time(same[0]!.time)}</span> {same[0]!.text}: {names([...new Set(same.map(m => m.node))], 2)}
        </li>
      ))}
    </ul>
  );
}
