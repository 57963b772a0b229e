import { expect, it } from 'vitest';
import type { LogLine, Request, Trace } from '../../api/diagnostics';
import { addLog, addTrace, isSlow, MaxRows, share } from './entries';

const trace = (shown: number, matched: number): Trace => ({
  requests: Array.from({ length: shown }, (_, i) => ({ id: `${i}` }) as Request),
  matched,
  seconds: 1,
  missing: [],
  asOf: '',
});

it('says that all are shown only when they are', () => {
  expect(share([trace(50, 9240)])).toBe('9,240 per second, one in 185 shown');
  expect(share([trace(50, 51)])).toBe('51 per second, 98 % shown');
  expect(share([trace(1, 1), trace(0, 0)])).toBe('Less than one per second, all shown');
});

it('keeps the newest requests, up to its bound', () => {
  const { rows } = addTrace(addTrace(undefined, trace(MaxRows, MaxRows)), trace(2, 2));
  expect([rows.length, rows[0]!.id, rows.at(-1)!.id]).toEqual([MaxRows, '1', '2']);
});

it('shows a log entry once when a new connection repeats it', () => {
  const log = (...numbers: number[]) => ({
    lines: numbers.map(sequence => ({ node: 'a', sequence, time: '2026-01-01T00:00:00Z' }) as LogLine),
    omitted: 0,
    missing: [],
    asOf: '',
  });
  expect(addLog(addLog(undefined, log(1, 2)), log(2, 3)).rows.map(l => l.sequence)).toEqual([3, 2, 1]);
});

it('calls a drive slow only beside faster ones of the same step', () => {
  const span = { startMs: 0, isSubstitute: false, isUnanswered: false };
  const spans = [4, 5, 9, 40].map(callMs => ({ ...span, step: 'readShard', durationMs: 900, callMs }));
  spans.push({ ...span, step: 'writeShard', durationMs: 500, callMs: 500 });
  expect(spans.filter(s => isSlow(s, spans)).map(s => s.callMs)).toEqual([40]);
});
