import type { Source } from '../../api/tables';
import { count, counted } from '../../format';
import { Button } from '../../parts/Button';
import { Note, StateWord } from '../../parts/State';
import { Table } from '../../parts/Table';
import { lagOf, mappingOf, markOf } from './sources';
import css from './Tables.module.css';

export function SourceDetails({ source, onShowRejected }: { source: Source; onShowRejected: () => void }) {
  const facts = {
    Topic: source.topic,
    Table: source.table,
    Lag: lagOf(source),
    Rows: count(source.rows),
    Rejected: count(source.rejected),
    Brokers: source.brokers,
  };
  return (
    <section className={css.source} aria-label={`Source ${source.name}`}>
      <header>
        <h3>{source.name}</h3>
        <StateWord state={markOf(source.state)}>{source.state}</StateWord>
        {source.rejected > 0 && <Button onClick={onShowRejected}>Query rejected messages</Button>}
      </header>
      {source.error && <Note state={source.state === 'stopped' ? 'bad' : 'warn'}>{source.error}</Note>}
      {source.misfits > 0 && (
        <Note state="warn">
          Rows with a value in <code>_rest</code>: {count(source.misfits)}. {source.misfit_example}
        </Note>
      )}
      {source.warning && <Note state="warn">{source.warning}</Note>}
      {source.mapping && <code>{mappingOf(source.mapping)}</code>}
      <dl>
        {Object.entries(facts).map(([name, value]) => (
          <div key={name}>
            <dt className="note">{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
      {source.partitions.length > 0 && (
        <details>
          <summary>{counted(source.partitions.length, 'partition')}</summary>
          <Table
            label={`Partitions of ${source.name}`}
            rows={source.partitions}
            rowKey={row => String(row.partition)}
            columns={[
              { name: 'Partition', cell: row => row.partition },
              { name: 'Node', cell: row => row.node ?? 'none' },
              { name: 'Offset', isNumber: true, cell: row => count(row.offset) },
              { name: 'Lag', isNumber: true, cell: lagOf },
            ]}
          />
        </details>
      )}
    </section>
  );
}
