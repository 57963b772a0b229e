import { ApiError } from '../../api/request';
import type { RestartTurn } from '../../api/types';

export interface Progress {
  /** Nodes that are back. */
  done: string[];
  /** The node that has left, or is about to. */
  current: string | null;
  hasLeft: boolean;
  waitsFor: string[];
}

export interface Means {
  ask: () => Promise<RestartTurn>;
  restart: (node: string) => Promise<{ instance: string }>;
  pause: () => Promise<void>;
  now: () => number;
  tell: (progress: Progress) => void;
  signal: AbortSignal;
}

/** Milliseconds for each wait, as `cairn admin restart` has by default. */
const Patience = 300_000;

/**
 * Restarts the nodes one after the other, and asks each only once. The server decides when the next one may go.
 * It throws at the first node that does not come back, and leaves the others alone.
 */
export async function restartInTurn(nodes: string[], means: Means): Promise<void> {
  for (const [turn, node] of nodes.entries()) {
    const tell = (hasLeft: boolean) => (waitsFor: string[]) => means.tell({ done: nodes.slice(0, turn), current: node, hasLeft, waitsFor });
    let instance: string | undefined;
    await waitFor(means, `${node} was not restarted.`, tell(false), async ({ waitsFor }) => {
      if (waitsFor.length > 0) return waitsFor;
      try {
        ({ instance } = await means.restart(node));
        return [];
      } catch (e) {
        if (e instanceof ApiError && e.code === 'RestartMustWait') return [e.message];
        throw e;
      }
    });
    await waitFor(means, `${node} did not come back. Check its log and its supervisor's log.`, tell(true), ({ instances, waitsFor }) =>
      instances[node] === undefined || instances[node] === instance ? [`${node} is not back yet.`] : waitsFor,
    );
  }

  means.tell({ done: nodes, current: null, hasLeft: false, waitsFor: [] });
}

async function waitFor(
  means: Means,
  failure: string,
  tell: (reasons: string[]) => void,
  judge: (turn: RestartTurn) => string[] | Promise<string[]>,
): Promise<void> {
  for (const start = means.now(); ; await means.pause()) {
    const turn = await means.ask().catch((e: unknown) => {
      // The node that serves this page has its turn, too.
      if (e instanceof ApiError && e.status >= 400 && e.status < 500) throw e;
      return null;
    });
    means.signal.throwIfAborted();
    const reasons = turn === null ? ['The node that serves this page is not responding.'] : await judge(turn);
    tell(reasons);
    if (reasons.length === 0) return;
    if (means.now() - start > Patience) throw new Error(`${failure} ${reasons.join(' ')}`);
  }
}
