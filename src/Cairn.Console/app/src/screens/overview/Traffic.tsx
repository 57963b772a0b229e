import { Loaded } from '../../parts/Answers';
import { Panel } from '../../parts/Panel';
import { Chart } from '../metrics/Chart';
import { traffic } from '../metrics/charts';
import { Missing, Ranges, useHistory } from '../metrics/range';
import css from './Overview.module.css';

export function Traffic() {
  return (
    <Panel title="Traffic" note={<Ranges />}>
      <Loaded query={useHistory()} rows={1} height={196}>
        {history => (
          <>
            <div className={css.traffic}>
              {traffic.map(kind => (
                <Chart key={kind.title} kind={kind} history={history} isInner />
              ))}
            </div>
            <Missing history={history} />
          </>
        )}
      </Loaded>
    </Panel>
  );
}
