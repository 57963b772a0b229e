import type { Column } from '../../api/tables';
import { isId, isNumber, isTime, writerOf, type Row } from './rows';

export const MostPoints = 5000;
const MostBars = 40;
/** As many as there are colours. */
const MostSeries = 6;

export interface Point {
  x: number;
  y: number;
  /** What stands in the rows for x. */
  label: string;
}

export interface Drawing {
  title: string;
  /** Bars are stacked, and their x counts from 0. */
  kind: 'bars' | 'lines' | 'dots';
  series: { name: string; points: Point[] }[];
  /** Of bars. */
  labels: string[];
  isTime: boolean;
  /** What was left out; empty if nothing. */
  sample: string;
}

/** The column along the bottom, and those that can be drawn over it. */
export function axesOf(columns: Column[]): { x: number; measures: number[] } {
  const numbers = columns.flatMap((c, i) => (isNumber(c) && !isId(c) ? [i] : []));
  const x = [columns.findIndex(isTime), columns.findIndex(c => !isNumber(c)), 0].find(i => i >= 0)!;
  return { x, measures: numbers.filter(i => i !== x) };
}

/** Times without a zone are drawn as they are written. */
const instant = (text: string) => Date.parse(/T[\d:.]+$/.test(text) ? `${text}Z` : text);

export function drawingOf(columns: Column[], all: Row[], measure: number, hasMore: boolean): Drawing {
  const { x } = axesOf(columns);
  const along = columns[x]!;
  const place = (text: string | null) => (isTime(along) ? instant(text ?? '') : Number(text ?? NaN));
  const isScale = isTime(along) || isNumber(along);
  const rows = all
    .slice(0, MostPoints)
    .filter(r => Number.isFinite(Number(r[measure] ?? NaN)) && (!isScale || Number.isFinite(place(r[x]!))));
  if (isScale) rows.sort((a, b) => place(a[x]!) - place(b[x]!));

  const distinct = (column: number) => [...new Set(rows.map(r => r[column] ?? null))];
  const by = columns.findIndex((c, i) => i !== x && !isNumber(c) && !isTime(c) && !isId(c) && distinct(i).length <= MostSeries);
  const places = distinct(x);
  const write = writerOf(along, places);
  const labelOf = (text: string | null) => (text === null ? 'null' : write(text));
  const isBars = !isScale || places.length <= MostBars;
  const bars = isBars ? places.slice(0, MostBars) : [];
  let isSummed = false;
  const series = (by < 0 ? [null] : distinct(by).sort()).map(name => {
    const own = rows.filter(r => by < 0 || r[by] === name);
    const points = isBars
      ? bars.flatMap((bar, i) => {
          const parts = own.filter(r => r[x] === bar);
          isSummed ||= parts.length > 1;
          return parts.length === 0 ? [] : [{ x: i, y: parts.reduce((sum, r) => sum + Number(r[measure]), 0), label: labelOf(bar) }];
        })
      : own.map(r => ({ x: place(r[x]!), y: Number(r[measure]), label: labelOf(r[x]!) }));
    return { name: by < 0 ? columns[measure]!.name : (name ?? 'null'), points };
  });

  const left = [
    isBars && places.length > MostBars && `the first ${MostBars} values of ${along.name}`,
    (hasMore || all.length > MostPoints) && `the first ${Math.min(all.length, MostPoints).toLocaleString('en-US')} rows`,
  ].filter(Boolean);
  return {
    title: `${isSummed ? 'sum of ' : ''}${columns[measure]!.name} by ${along.name}`,
    kind: isBars ? 'bars' : series.every(s => s.points.every((p, i) => p.x !== s.points[i - 1]?.x)) ? 'lines' : 'dots',
    series,
    labels: bars.map(labelOf),
    isTime: isTime(along),
    sample: left.length === 0 ? '' : `The chart shows only ${left.join(' in ')}.`,
  };
}

/** Round values, of which the first and the last enclose the range. */
export function ticksOf(least: number, most: number): number[] {
  const rough = (most - least || 1) / 4;
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = [1, 2, 5, 10].find(n => n * power >= rough)! * power;
  const first = Math.floor(least / step);
  return Array.from({ length: Math.max(2, Math.ceil(most / step) - first + 1) }, (_, i) => (first + i) * step);
}
