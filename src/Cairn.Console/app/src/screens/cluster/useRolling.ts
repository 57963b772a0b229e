import { useSyncExternalStore } from 'react';
import { admin } from '../../api/admin';
import { finish, report } from '../../frame/running';
import { toast } from '../../parts/toasts';
import { restartInTurn, type Progress } from './rolling';

export interface Rolling extends Progress {
  /** Null once it has ended. */
  stop: (() => void) | null;
  error?: unknown;
}

// Outside of React, so that it goes on while one looks at other screens.
let state: Rolling | null = null;
const watchers = new Set<() => void>();

function set(next: Rolling): void {
  state = next;
  watchers.forEach(w => w());
}

function subscribe(then: () => void) {
  watchers.add(then);
  return () => watchers.delete(then);
}

/** The rolling restart that this tab drives, or its last one. */
export const useRolling = () => useSyncExternalStore(subscribe, () => state);

export async function beginRolling(nodes: string[]): Promise<void> {
  const control = new AbortController();
  const stop = () => control.abort(new Error('The rolling restart was stopped. No more nodes will restart.'));
  const tell = (progress: Progress) => {
    set({ ...progress, stop });
    const detail = progress.waitsFor.join(' ');
    report({ id: 'restart', title: 'Rolling restart', progress: progress.done.length / nodes.length, detail, to: '/cluster/restart', stop });
  };
  const warn = (e: Event) => e.preventDefault();
  addEventListener('beforeunload', warn);
  tell({ done: [], current: nodes[0]!, hasLeft: false, waitsFor: [] });
  try {
    const pause = () => new Promise<void>(then => setTimeout(then, 1000));
    await restartInTurn(nodes, { ask: admin.restartTurn, restart: admin.restartInTurn, pause, now: Date.now, tell, signal: control.signal });
    set({ ...state!, stop: null });
    toast('All nodes were restarted.');
  } catch (error) {
    set({ ...state!, stop: null, error });
    toast('The rolling restart did not finish.', { isBad: true });
  } finally {
    removeEventListener('beforeunload', warn);
    finish('restart');
  }
}
