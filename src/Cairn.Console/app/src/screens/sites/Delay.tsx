import { useMemo } from 'react';
import type { MetricHistory } from '../../api/types';
import { Loaded } from '../../parts/Answers';
import { Panel } from '../../parts/Panel';
import { Chart } from '../metrics/Chart';
import type { ChartKind } from '../metrics/charts';
import { Missing, Ranges, useHistory } from '../metrics/range';
import { delayText } from './verdict';

const Prefix = 'siteBehindSeconds:';
const Colours = 6;

/** How long changes of this site have waited for each other one. */
export function Delay() {
  return (
    <Panel title="Lag history" note={<Ranges />}>
      <Loaded query={useHistory()} rows={1} height={196}>
        {history => <Lines history={history} />}
      </Loaded>
    </Panel>
  );
}

function Lines({ history }: { history: MetricHistory }) {
  // As text, so that the chart is made anew only when the sites change.
  const names = JSON.stringify(Object.keys(history.series).filter(name => name.startsWith(Prefix)));
  const kind = useMemo<ChartKind>(
    () => ({
      title: 'Age of the oldest pending change',
      lines: (JSON.parse(names) as string[]).map((series, i) => ({
        series,
        name: `to ${series.slice(Prefix.length)}`,
        colour: `c${(i % Colours) + 1}`,
      })),
      isHighest: true,
      isHistoryOnly: true,
      format: seconds => delayText(seconds * 1000),
      least: 2,
    }),
    [names],
  );
  return kind.lines.length === 0 ? (
    <p className="note">There is no data for this time range yet.</p>
  ) : (
    <>
      <Chart kind={kind} history={history} isInner />
      <Missing history={history} />
    </>
  );
}
