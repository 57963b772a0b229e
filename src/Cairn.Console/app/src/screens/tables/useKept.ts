import { useState } from 'react';
import { useSession } from '../../frame/session';

/** The newest statements of this user, in a storage of the browser. */
export function useKept(storage: 'localStorage' | 'sessionStorage', most: number) {
  const { account, user } = useSession();
  const key = `cairn-statements ${account} ${user}`;
  const read = (): string[] => {
    try {
      return (JSON.parse(window[storage].getItem(key) ?? '[]') as unknown[]).filter(sql => typeof sql === 'string');
    } catch {
      return [];
    }
  };

  const [all, setAll] = useState(read);
  const write = (first: string[], without: string) => {
    // Read again: another tab may have added some.
    const next = [...first, ...read().filter(sql => sql !== without)].slice(0, most);
    setAll(next);
    try {
      window[storage].setItem(key, JSON.stringify(next));
    } catch {
      // Without storage the last one is kept while the screen is open.
    }
  };

  return { all, add: (sql: string) => write([sql], sql), remove: (sql: string) => write([], sql) };
}
