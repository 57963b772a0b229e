import { useEffect, useEffectEvent, useMemo, useRef, useState } from 'react';
import type uPlot from 'uplot';
import type { MetricHistory } from '../../api/types';
import { time } from '../../format';
import { useScheme } from '../../frame/scheme';
import { Table } from '../../parts/Table';
import { useValues } from '../../routes';
import type { ChartKind } from './charts';
import { createPlot } from './plot';
import css from './Metrics.module.css';

/** One chart with its figures: the latest ones, or those under the cursor. `isInner`: it stands in a panel with others. */
export function Chart({ kind, history, isInner }: { kind: ChartKind; history: MetricHistory; isInner?: boolean }) {
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(null);
  const scheme = useScheme();
  const [values, setValues] = useValues();
  const [cursor, onCursor] = useState<number | null>(null);
  const isTable = values.has('table');
  const columns = useMemo(() => kind.lines.map(line => history.series[line.series] ?? []), [kind, history]);
  const marks = useEffectEvent(() => (isInner ? [] : history.marks));
  const onZoom = useEffectEvent((from: number, to: number) => setValues({ from: String(from), to: String(to) }));

  useEffect(() => {
    const element = box.current;
    if (element === null) return;
    const made = (plot.current = createPlot(element, kind, { marks, onCursor, onZoom }));
    const watch = new ResizeObserver(() => made.setSize({ width: element.clientWidth, height: element.clientHeight }));
    watch.observe(element);
    return () => {
      watch.disconnect();
      made.destroy();
      plot.current = null;
    };
  }, [kind, scheme, isTable]);
  useEffect(() => plot.current?.setData([history.times, ...columns]), [history, columns, scheme, isTable]);

  const text = (value: number | null | undefined) => (value == null ? '–' : kind.format(value));
  const timeAt = (index: number) => time(new Date(history.times[index]! * 1000));
  const figures = columns[0]!.map((v, i) => {
    const all = columns.map(column => column[i]).filter(value => value != null);
    if (kind.isHighest) return all.length === 0 ? null : Math.max(...all);
    return v !== null && kind.isSum ? all.reduce((sum, value) => sum + value, 0) : v;
  });
  const known = figures.filter(v => v !== null);
  const at = cursor ?? figures.length - 1;
  const hasLineValues = kind.isHistoryOnly ? cursor !== null : columns.length > 1;
  const Heading = isInner ? 'h3' : 'h2';
  return (
    <div className={isInner ? css.inner : css.chart}>
      <Heading>{kind.title}</Heading>
      {!kind.isHistoryOnly && <strong className={css.figure}>{text(figures[at])}</strong>}
      <p className={css.legend}>
        {kind.lines.map((line, i) => (
          <span key={line.series} style={{ borderColor: `var(--${line.colour})` }}>
            {hasLineValues ? `${line.name}: ${text(columns[i]![at])}` : line.name}
          </span>
        ))}
        {cursor !== null && timeAt(cursor)}
      </p>
      {isTable ? (
        <div key="table" className={css.table}>
          <Table<number>
            label={kind.title}
            rows={figures.flatMap((v, i) => (v === null ? [] : [i])).reverse()}
            rowKey={String}
            columns={[
              { name: 'Time', cell: timeAt },
              ...kind.lines.map((line, i) => ({ name: line.name, isNumber: true, cell: (row: number) => text(columns[i]![row]) })),
            ]}
          />
        </div>
      ) : (
        <div
          ref={box}
          className={css.plot}
          role="img"
          aria-label={`${kind.title}: ${known.length === 0 ? 'no data' : `latest ${text(known.at(-1))}, highest ${text(Math.max(...known))}`}`}
        />
      )}
    </div>
  );
}
