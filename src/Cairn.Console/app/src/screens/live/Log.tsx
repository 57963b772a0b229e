import type { LogLine } from '../../api/diagnostics';
import { query } from '../../api/request';
import { counted, utc } from '../../format';
import { Empty } from '../../parts/Answers';
import { Facts, SidePanel } from '../../parts/Panel';
import { StateWord, type State } from '../../parts/State';
import { useValues } from '../../routes';
import { addLog, lineId } from './entries';
import { List, timeColumn, type Column } from './List';
import { Tools, useHold } from './Tools';
import { useStream } from './useStream';
import css from './Live.module.css';

const states: Record<string, State> = { warning: 'warn', error: 'bad', critical: 'bad' };
const level = (line: LogLine) => <StateWord state={states[line.level] ?? 'off'}>{line.level}</StateWord>;

const columns: Column<LogLine>[] = [
  timeColumn(true),
  { title: 'Level', className: css.who, cell: level },
  { title: 'Message', className: css.wide, cell: l => l.message },
  { title: 'Node', className: css.node, cell: l => <span className="second">{l.node}</span> },
];

export function Log() {
  const [values] = useValues();
  const text = values.get('text');
  const least = values.has('warnings') ? 'warning' : values.has('errors') ? 'error' : null;
  const path = `log${query({ follow: true, limit: 2000, text, level: least })}`;
  const stream = useStream(path, addLog);
  const { rows, hold, button } = useHold(path, stream.value?.rows);
  return (
    <>
      <Tools
        first={button}
        placeholder="message text or node"
        switches={{ errors: 'Errors', warnings: 'Warnings and errors' }}
        note={rows && counted(rows.length, 'entry', 'entries') + (stream.value?.isCut ? ', others omitted' : '')}
        file="log.jsonl"
        rows={rows}
      />
      <List
        label="Log"
        rows={rows}
        columns={columns}
        idOf={lineId}
        source={stream}
        onRead={hold}
        empty={
          <Empty title={`The log has no ${least ?? 'entry'}${text ? ` with “${text}”` : ''}.`}>
            Each node keeps its last 2,000 entries until it stops. New entries appear here.
          </Empty>
        }
        details={(line, close) => (
          <SidePanel title="Log entry" note={level(line)} onClose={close}>
            <pre className={`name-long ${css.text}`}>{line.message}</pre>
            <Facts
              items={[
                ['Node', line.node],
                ['Source', line.source],
                ['Time', utc(line.time)],
              ]}
            />
          </SidePanel>
        )}
      />
    </>
  );
}
