import { useEffect, useRef, useSyncExternalStore, type ReactNode } from 'react';

/** Something that one can go to or do. */
export interface Command {
  text: string;
  /** What kind it is, or where: "bucket", "drive". */
  note?: string;
  icon?: ReactNode;
  /** Further words that find it. */
  also?: string;
  onDo: () => void;
}

const sources = new Map<symbol, Command[]>();
let all: Command[] = [];
const watchers = new Set<() => void>();

function change(): void {
  all = [...sources.values()].flat();
  watchers.forEach(w => w());
}

/** What a screen offers in "Quick search" while it is open. */
export function useCommands(commands: Command[]): void {
  const id = useRef(Symbol());
  // Handlers are new with every drawing; what is listed changes only with the texts.
  const texts = commands.map(c => c.text).join('\n');
  const latest = useRef(commands);
  useEffect(() => {
    latest.current = commands;
  });
  useEffect(() => {
    const key = id.current;
    sources.set(
      key,
      latest.current.map((c, i) => ({ ...c, onDo: () => latest.current[i]?.onDo() })),
    );
    change();
    return () => {
      sources.delete(key);
      change();
    };
  }, [texts]);
}

export function useAllCommands(): Command[] {
  return useSyncExternalStore(
    then => {
      watchers.add(then);
      return () => watchers.delete(then);
    },
    () => all,
  );
}

/** Keeps what has every word, in any order; what begins with the first word comes first. */
export function find(commands: Command[], text: string): Command[] {
  const words = text
    .toLowerCase()
    .split(/\s+/)
    .filter(w => w !== '');
  if (words.length === 0) return commands;
  return commands
    .map(c => ({ c, where: `${c.text} ${c.also ?? ''} ${c.note ?? ''}`.toLowerCase() }))
    .filter(({ where }) => words.every(w => where.includes(w)))
    .sort((a, b) => Number(b.where.startsWith(words[0]!)) - Number(a.where.startsWith(words[0]!)))
    .map(({ c }) => c);
}
