import uPlot from 'uplot';
import 'uplot/dist/uPlot.min.css';
import type { MetricMark } from '../../api/types';
import { markColour, type ChartKind } from './charts';

export interface PlotEvents {
  marks: () => MetricMark[];
  onCursor: (index: number | null) => void;
  onZoom: (from: number, to: number) => void;
}

/** A canvas knows no tokens, so the browser resolves them on the element. */
function resolve(box: HTMLElement, token: string): string {
  box.style.color = `var(--${token})`;
  return getComputedStyle(box).color;
}

function tick(seconds: number, distance: number): string {
  const date = new Date(seconds * 1000);
  return distance >= 86_400
    ? date.toLocaleDateString('en-GB', { day: 'numeric', month: 'short' })
    : date.toLocaleTimeString('en-GB', { timeStyle: distance < 60 ? 'medium' : 'short' });
}

/** A value between two gaps has no line, and would not be seen without a dot. */
function loneValues(plot: uPlot, line: number): number[] {
  const values = [...plot.data[line]!];
  return values.flatMap((v, i) => (v != null && values[i - 1] == null && values[i + 1] == null ? [i] : []));
}

function drawMarks(plot: uPlot, box: HTMLElement, marks: MetricMark[]): void {
  const { ctx, bbox } = plot;
  ctx.save();
  ctx.lineWidth = devicePixelRatio;
  ctx.setLineDash([3 * devicePixelRatio, 3 * devicePixelRatio]);
  for (const mark of marks) {
    const at = plot.valToPos(Date.parse(mark.time) / 1000, 'x', true);
    const x = Math.max(bbox.left, Math.min(bbox.left + bbox.width, at));
    ctx.strokeStyle = resolve(box, markColour(mark.kind));
    ctx.stroke(new Path2D(`M${x} ${bbox.top}v${bbox.height}`));
  }

  ctx.restore();
}

/** An empty chart in the colours of the present scheme. All charts share one cursor. */
export function createPlot(box: HTMLElement, kind: ChartKind, events: PlotEvents): uPlot {
  const axis = { stroke: resolve(box, 'ink-3'), font: `11.5px ${getComputedStyle(box).fontFamily}`, ticks: { show: false } };
  const series = kind.lines.map(line => {
    const stroke = resolve(box, line.colour);
    return {
      stroke,
      width: 1.5,
      fill: line.isFilled ? `color-mix(in srgb, ${stroke} 13%, transparent)` : 'transparent',
      points: { show: false, filter: loneValues, size: 4, fill: stroke },
    };
  });
  return new uPlot(
    {
      width: box.clientWidth,
      height: box.clientHeight,
      padding: [8, 28, 0, 0],
      legend: { show: false },
      cursor: { y: false, drag: { setScale: false, dist: 6 }, sync: { key: 'metrics', filters: { pub: type => !/down|up/.test(type) } } },
      scales: { y: { range: (_, __, most) => [0, Math.max(kind.least, most ?? 0) * 1.08] } },
      axes: [
        { ...axis, size: 22, space: 70, grid: { show: false }, values: (_, all, __, ___, step) => all.map(t => tick(t, step)) },
        { ...axis, size: 62, space: 32, grid: { stroke: resolve(box, 'line'), width: 1 }, values: (_, all) => all.map(kind.format) },
      ],
      series: [{}, ...series],
      hooks: {
        draw: [plot => drawMarks(plot, box, events.marks())],
        setCursor: [plot => events.onCursor(plot.cursor.idx ?? null)],
        setSelect: [
          plot => {
            const { left, width } = plot.select;
            if (width > 0) events.onZoom(Math.floor(plot.posToVal(left, 'x')), Math.ceil(plot.posToVal(left + width, 'x')));
            plot.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
          },
        ],
      },
    },
    [[], ...series.map(() => [])],
    box,
  );
}
