import { useCallback, useEffect, useRef, useState } from 'react';
import { tables, type Column } from '../../api/tables';
import { readRows, type Row } from './rows';

export interface Answer {
  sql: string;
  columns: Column[];
  rows: Row[];
  /** Empty once all rows are read. */
  cursor: string;
  /** Until the first page was there. */
  seconds: number;
  isCached: boolean;
  /** The first page has all of them. */
  warnings: string[];
}

export interface Run {
  sql: string;
  state: 'running' | 'reading' | 'done' | 'stopped';
  /** That of the run before stays while this one is running. */
  answer: Answer | null;
  error: unknown;
}

/** Runs one statement at a time. Nothing is repeated by itself, since a statement may change rows. */
export function useRun() {
  const [run, setRun] = useState<Run | null>(null);
  const request = useRef(new AbortController());
  useEffect(() => () => request.current.abort(), []);

  const ask = useCallback(async (sql: string, before: Answer | null) => {
    request.current.abort();
    const { signal } = (request.current = new AbortController());
    const began = performance.now();
    setRun(old => ({ sql, state: before ? 'reading' : 'running', answer: old?.answer ?? null, error: null }));
    try {
      const page = await tables.page(before ? { cursor: before.cursor } : { sql }, signal);
      signal.throwIfAborted();
      const seconds = (performance.now() - began) / 1000;
      const first = before ?? { sql, columns: page.columns, rows: [], seconds, isCached: page.cached, warnings: page.warnings ?? [] };
      const answer = { ...first, rows: [...first.rows, ...readRows(page.result_json)], cursor: page.next_cursor };
      setRun({ sql, state: 'done', answer, error: null });
    } catch (error) {
      // Whoever ended it has set the state.
      if (!signal.aborted) setRun({ sql, state: 'done', answer: before, error });
    }
  }, []);

  return {
    run,
    begin: (sql: string) => ask(sql, null),
    /** Reads the next page, if there is one and nothing else is under way. */
    more: useCallback(() => {
      if (run?.state === 'done' && run.answer?.cursor) void ask(run.sql, run.answer);
    }, [run, ask]),
    stop: () => {
      request.current.abort();
      setRun(old => old && { ...old, state: 'stopped', answer: null });
    },
  };
}
