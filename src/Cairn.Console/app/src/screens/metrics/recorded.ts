import type { MetricHistory } from '../../api/types';

/** A chart needs a few intervals to have a time axis. */
const MinIntervals = 6;

/** Drops the intervals before the first value, which would push the lines of a new store to the edge of its charts. */
export function beginWithFirstValue(history: MetricHistory): MetricHistory {
  const columns = Object.entries(history.series);
  const first = history.times.findIndex((_, i) => columns.some(([, values]) => values[i] != null));
  const start = Math.min(first < 0 ? Infinity : first, history.times.length - MinIntervals);
  if (start <= 0) return history;
  const series = Object.fromEntries(columns.map(([name, values]) => [name, values.slice(start)]));
  return { ...history, times: history.times.slice(start), series };
}
