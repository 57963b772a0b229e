import { useEffect, useState } from 'react';
import { follow } from '../../api/diagnostics';
import type { ApiError } from '../../api/request';

const FirstPauseMs = 1000;
const LongestPauseMs = 30_000;
/** The store sends an event every few seconds at the least, so a longer silence is a dead connection. */
const SilenceMs = 20_000;

/**
 * Follows a stream of the admin API and folds its documents into one value; `fold` must be stable. It connects again after 1, 2, 4,
 * up to 30 seconds, unless the store refused the request. Another path begins with no value.
 */
export function useStream<R, V>(path: string, fold: (before: V | undefined, report: R) => V) {
  const [state, setState] = useState<{ path: string; value: V | undefined; error?: ApiError }>();
  const [attempt, setAttempt] = useState(0);
  useEffect(() => {
    const ended = new AbortController();
    const kept = (old: typeof state) => (old?.path === path ? old.value : undefined);
    let pause = FirstPauseMs;
    let timer: ReturnType<typeof setTimeout>;
    const later = (then: () => void, ms: number) => {
      clearTimeout(timer);
      timer = setTimeout(then, ms);
    };
    const connect = () => {
      const silent = new AbortController();
      later(() => silent.abort(), SilenceMs);
      follow<R>(path, AbortSignal.any([ended.signal, silent.signal]), report => {
        pause = FirstPauseMs;
        later(() => silent.abort(), SilenceMs);
        setState(old => ({ path, value: fold(kept(old), report) }));
      }).catch((error: ApiError) => {
        if (ended.signal.aborted) return;
        setState(old => ({ path, value: kept(old), error }));
        if (error.status >= 400 && error.status < 500) return;
        later(connect, pause);
        pause = Math.min(pause * 2, LongestPauseMs);
      });
    };
    connect();
    return () => {
      ended.abort();
      clearTimeout(timer);
    };
  }, [path, fold, attempt]);

  const current = state?.path === path ? state : undefined;
  return { value: current?.value, error: current?.error, retry: () => setAttempt(attempt + 1) };
}
