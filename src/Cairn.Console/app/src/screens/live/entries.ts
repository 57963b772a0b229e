import type { Log, LogLine, OfNodes, Request, Span, Trace } from '../../api/diagnostics';
import { count } from '../../format';

/** Rows that the page keeps of a stream: 100 seconds of requests at the full rate. */
export const MaxRows = 5000;
/** Events over which the rate is averaged: five seconds. */
const RateEvents = 10;
export const SlowMs = 200;

/** The newest row first. */
export type Recording<Row> = OfNodes & { rows: Row[] };

export function addTrace(before: (Recording<Request> & { recent: Trace[] }) | undefined, report: Trace) {
  const rows = [...[...report.requests].reverse(), ...(before?.rows ?? [])].slice(0, MaxRows);
  return { ...report, rows, recent: [...(before?.recent ?? []), report].slice(-RateEvents) };
}

export const lineId = (line: LogLine) => `${line.node}-${line.sequence}`;

/** A new connection repeats the latest entries, and a node that was silent brings older ones. */
export function addLog(before: (Recording<LogLine> & { isCut: boolean }) | undefined, report: Log) {
  let rows = before?.rows ?? [];
  if (report.lines.length > 0) {
    rows = [...new Map([...rows, ...report.lines].map(l => [lineId(l), l])).values()];
    rows.sort((a, b) => Date.parse(b.time) - Date.parse(a.time) || b.sequence - a.sequence);
  }

  return { ...report, rows: rows.slice(0, MaxRows), isCut: Boolean(before?.isCut) || report.omitted > 0 || rows.length > MaxRows };
}

/** "9,240 per second, one in 185 shown" */
export function share(recent: Trace[]): string {
  const sum = (of: (t: Trace) => number) => recent.reduce((all, t) => all + of(t), 0);
  const [matched, shown] = [sum(t => t.matched), sum(t => t.requests.length)];
  if (matched === 0) return 'No requests at the moment';
  const rate = matched / Math.max(0.5, sum(t => t.seconds));
  const part =
    shown === matched
      ? 'all'
      : shown * 2 > matched || shown === 0
        ? `${Math.floor((100 * shown) / matched)} %`
        : `one in ${count(Math.round(matched / shown))}`;
  return `${rate < 1 ? 'Less than one' : count(Math.round(rate))} per second, ${part} shown`;
}

export const took = (ms: number) =>
  ms < 10 ? `${ms.toFixed(1)} ms` : ms < 10_000 ? `${Math.round(ms)} ms` : `${count(Math.round(ms / 1000))} s`;

export const stateOf = (status: number) => (status >= 500 ? 'bad' : status >= 400 ? 'warn' : 'ok');

/** The object or bucket of a request, or what an administrator asked for. */
export function subjectOf({ bucket, key, record }: Request): string {
  if (bucket !== undefined) return `${bucket}/${key ?? record?.api.objects?.map(o => o.objectName).join(', ') ?? ''}`;
  return Object.entries(record?.api.parameters ?? {})
    .map(([name, value]) => `${name}: ${typeof value === 'string' ? value : JSON.stringify(value)}`)
    .join(', ');
}

/** Whether a drive's calls took three times as long as those of the middle drive of its step, and long enough to matter. */
export function isSlow(span: Span, spans: Span[]): boolean {
  const times = spans.filter(s => s.step === span.step).map(s => s.callMs ?? 0);
  const usual = times.sort((a, b) => a - b)[Math.floor((times.length - 1) / 2)]!;
  return (span.callMs ?? 0) > Math.max(3 * usual, usual + 10);
}
