import type { Flow } from './change';
import css from './FlowChart.module.css';

const Width = 720;
const Gap = 14;
const Bar = 8;
const Colours = ['var(--c1)', 'var(--c3)', 'var(--c2)', 'var(--c4)', 'var(--c5)', 'var(--c6)'];

interface Side {
  name: string;
  sum: number;
  y: number;
  height: number;
  /** Where the next band begins. */
  next: number;
}

/** Stacks the ends of the bands from top to bottom; each is high enough for its name. */
function stack(flows: Flow[], end: 'from' | 'to', scale: number): Side[] {
  const sums = new Map<string, number>();
  for (const f of flows) sums.set(f[end], (sums.get(f[end]) ?? 0) + f.shards);
  let y = 0;
  return [...sums]
    .sort((a, b) => b[1] - a[1])
    .map(([name, sum]) => {
      const side = { name, sum, y, height: Math.max(3, sum * scale), next: y };
      y += Math.max(side.height, 10) + Gap;
      return side;
    });
}

/** Bands from the nodes that give to the nodes that take, as wide as what moves. The table below says the same. */
export function FlowChart({ flows, figure }: { flows: Flow[]; figure: (shards: number) => string }) {
  const all = flows.reduce((sum, f) => sum + f.shards, 0);
  if (all === 0) return null;
  const scale = 230 / all;
  const [from, to] = [stack(flows, 'from', scale), stack(flows, 'to', scale)];
  const height = Math.max(...[from, to].map(side => side.at(-1)!.y + Math.max(side.at(-1)!.height, 10))) + 8;
  const [left, right] = [190, Width - 198];
  const bands = to.flatMap((target, i) =>
    from.flatMap(source => {
      const flow = flows.find(f => f.from === source.name && f.to === target.name);
      if (flow === undefined) return [];
      const thick = flow.shards * scale;
      const [a, b] = [source.next + thick / 2, target.next + thick / 2];
      source.next += thick;
      target.next += thick;
      const middle = (left + right) / 2;
      return [
        {
          key: `${source.name} ${target.name}`,
          thick: Math.max(1, thick),
          colour: Colours[i % Colours.length]!,
          path: `M${left + Bar} ${a}C${middle} ${a} ${middle} ${b} ${right} ${b}`,
        },
      ];
    }),
  );

  return (
    <svg
      viewBox={`0 -4 ${Width} ${height}`}
      className={css.chart}
      role="img"
      aria-label={`Data to move: ${flows
        .slice(0, 6)
        .map(f => `${figure(f.shards)} from ${f.from} to ${f.to}`)
        .join(', ')}`}>
      {bands.map(b => (
        <path key={b.key} d={b.path} fill="none" stroke={b.colour} strokeWidth={b.thick} strokeOpacity="0.26" />
      ))}
      {from.map(s => (
        <g key={s.name}>
          <rect x={left} y={s.y} width={Bar} height={s.height} fill="var(--ink-3)" />
          <text x={left - 10} y={s.y + s.height / 2} textAnchor="end">
            <tspan className={css.name}>{short(s.name)}</tspan> {figure(s.sum)}
          </text>
        </g>
      ))}
      {to.map((s, i) => (
        <g key={s.name}>
          <rect x={right} y={s.y} width={Bar} height={s.height} fill={Colours[i % Colours.length]} />
          <text x={right + Bar + 10} y={s.y + s.height / 2}>
            <tspan className={css.name}>{short(s.name)}</tspan> {figure(s.sum)}
          </text>
        </g>
      ))}
    </svg>
  );
}

const short = (name: string) => (name.length > 16 ? `${name.slice(0, 15)}…` : name);
