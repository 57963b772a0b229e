import { useLayoutEffect, useMemo, useRef, useState } from 'react';
import type { Column } from '../../api/tables';
import { Select } from '../../parts/Field';
import type { Row } from './rows';
import { axesOf, drawingOf, ticksOf, type Drawing } from './series';
import css from './Tables.module.css';

const Margin = { left: 52, right: 8, top: 10, bottom: 24 };
/** The width of a letter of the axes, in pixels. */
const Letter = 7;

const colour = (series: number) => `var(--c${series + 1})`;
const short = (n: number) =>
  n.toLocaleString('en-US', { notation: Math.abs(n) >= 1e15 ? 'scientific' : 'compact', maximumSignificantDigits: 3 });
const full = (n: number) => n.toLocaleString('en-US', { maximumSignificantDigits: 12 });

export function Chart({ columns, rows, hasMore }: { columns: Column[]; rows: Row[]; hasMore: boolean }) {
  const { measures } = axesOf(columns);
  const [chosen, choose] = useState(-1);
  const measure = measures.includes(chosen) ? chosen : measures[0]!;
  const drawing = useMemo(() => drawingOf(columns, rows, measure, hasMore), [columns, rows, measure, hasMore]);
  const box = useRef<HTMLDivElement>(null);
  const [size, setSize] = useState({ width: 0, height: 0 });
  useLayoutEffect(() => {
    const watch = new ResizeObserver(([entry]) => setSize({ width: entry!.contentRect.width, height: entry!.contentRect.height }));
    watch.observe(box.current!);
    return () => watch.disconnect();
  }, []);

  return (
    <section className={css.chart} aria-label="Chart">
      <header>
        <h3 className="name">{drawing.title}</h3>
        {measures.length > 1 && (
          <Select
            label="Column to plot"
            isBare
            value={measure}
            options={measures.map(i => ({ value: String(i), text: columns[i]!.name }))}
            onChange={e => choose(Number(e.target.value))}
          />
        )}
      </header>
      <ul className={css.legend}>
        {drawing.series.length > 1 &&
          drawing.series.map((s, i) => (
            <li key={i}>
              <i style={{ background: colour(i) }} />
              <span className="name">{s.name}</span>
            </li>
          ))}
      </ul>
      <div ref={box} className={css.plot}>
        {size.width > 0 && <Plot drawing={drawing} {...size} />}
      </div>
      {drawing.sample && <p className="note">{drawing.sample}</p>}
    </section>
  );
}

function Plot({ drawing, width, height }: { drawing: Drawing; width: number; height: number }) {
  const { kind, series, labels } = drawing;
  const points = series.flatMap(s => s.points);
  if (points.length === 0) return <p className="note">This column has no numbers to plot.</p>;

  // Bars stand on those before them, or hang below them.
  const ends = labels.map(() => ({ up: 0, down: 0 }));
  const stacks = series.map(s =>
    s.points.map(p => {
      if (kind !== 'bars') return { ...p, from: p.y, to: p.y };
      const side = p.y < 0 ? 'down' : 'up';
      return { ...p, from: ends[p.x]![side], to: (ends[p.x]![side] += p.y) };
    }),
  );
  const heights = stacks.flat().map(p => p.to);
  const ticks = ticksOf(Math.min(0, ...heights), Math.max(0, ...heights));
  const [inner, tall] = [width - Margin.left - Margin.right, height - Margin.top - Margin.bottom];
  const y = (value: number) => Margin.top + tall * (1 - (value - ticks[0]!) / (ticks.at(-1)! - ticks[0]!));
  const [first, last] = kind === 'bars' ? [-0.5, labels.length - 0.5] : [Math.min(...points.map(p => p.x)), Math.max(...points.map(p => p.x))];
  const x = (value: number) => Margin.left + (inner * (value - first)) / (last - first || 1);
  const bar = Math.min(72, (0.68 * inner) / labels.length);
  const highest = points.reduce((a, b) => (b.y > a.y ? b : a));
  return (
    <svg width={width} height={height} role="img" aria-label={`${drawing.title}; highest ${full(highest.y)} at ${highest.label}`}>
      {ticks.map(tick => (
        <g key={tick}>
          <line x1={Margin.left} x2={Margin.left + inner} y1={y(tick)} y2={y(tick)} stroke="var(--line)" />
          <text x={Margin.left - 8} y={y(tick) + 4} textAnchor="end">
            {short(tick)}
          </text>
        </g>
      ))}
      {stacks.map((stack, i) =>
        kind === 'bars' ? (
          stack.map(p => (
            <rect
              key={`${i} ${p.x}`}
              x={x(p.x) - bar / 2}
              width={bar}
              y={Math.min(y(p.from), y(p.to))}
              height={Math.max(1, Math.abs(y(p.from) - y(p.to)) - 1)}
              rx={2}
              fill={colour(i)}>
              <title>{`${p.label}, ${series[i]!.name}: ${full(p.y)}`}</title>
            </rect>
          ))
        ) : (
          <path
            key={i}
            d={stack.map((p, n) => `${kind === 'dots' || n === 0 ? 'M' : 'L'}${x(p.x).toFixed(1)} ${y(p.y).toFixed(1)}h0`).join('')}
            stroke={colour(i)}
            strokeWidth={kind === 'dots' || stack.length === 1 ? 4 : 1.5}
          />
        ),
      )}
      {bottomOf(drawing, first, last, inner).map(({ at, text }) => (
        <text key={at} x={x(at)} y={height - 6} textAnchor={at === first ? 'start' : at === last ? 'end' : 'middle'}>
          {text}
        </text>
      ))}
    </svg>
  );
}

/** As many labels as there is room for. */
function bottomOf({ kind, labels, isTime }: Drawing, first: number, last: number, width: number): { at: number; text: string }[] {
  if (kind !== 'bars') {
    const [from, to] = last - first > 5 * 86_400_000 ? [0, 10] : last - first > 600_000 ? [5, 16] : [11, 19];
    const write = (at: number) => (isTime ? new Date(at).toISOString().slice(from, to).replace('T', ' ') : full(at));
    const places = isTime ? [first, (first + last) / 2, last] : ticksOf(first, last).filter(at => at >= first && at <= last);
    return places.map(at => ({ at, text: write(at) }));
  }

  const isMonths = isTime && labels.every(label => /^\d{4}-\d\d-01$/.test(label));
  const texts = labels.map(label => (isMonths ? label.slice(0, 7) : label.length > 20 ? `${label.slice(0, 19)}…` : label));
  const every = Math.ceil(((Math.max(...texts.map(t => t.length)) + 1) * Letter * texts.length) / width);
  return texts.map((text, at) => ({ at, text })).filter(({ at }) => at % every === Math.floor((every - 1) / 2));
}
