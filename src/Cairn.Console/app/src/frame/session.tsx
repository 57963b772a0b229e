import { useQuery, useQueryClient, type QueryClient } from '@tanstack/react-query';
import { createContext, useContext, type ReactNode } from 'react';
import { admin } from '../api/admin';
import { ApiError } from '../api/request';
import type { Session } from '../api/types';

const Current = createContext<Session | null>(null);

/** Who is signed in. Only below {@link WithSession}. */
export function useSession(): Session {
  return useContext(Current)!;
}

/** Whether the caller is allowed an admin action, such as `admin:ListUsers`. What he is not is left out of the page. */
export function useMay(): (action: string) => boolean {
  const session = useSession();
  return action => may(session, action);
}

export function may(session: Session, action: string): boolean {
  return (
    session.isRoot ||
    session.actions.some(a => a === action || a === '*' || (a.endsWith('*') && action.startsWith(a.slice(0, -1))))
  );
}

/** Whether an action on objects, such as `s3:PutObject`, is worth offering in a folder. While that is not known, it is. */
export function useMayAt(bucket: string, prefix: string): (action: string) => boolean {
  const { data } = useQuery({ queryKey: ['rights', bucket, prefix], staleTime: 10_000, queryFn: () => admin.sessionAt(bucket, prefix) });
  return action => !data?.lacks?.includes(action);
}

export const sessionKey = ['session'];

/** Asks who is signed in; null: nobody. */
export function useSessionQuery() {
  return useQuery({
    queryKey: sessionKey,
    staleTime: Infinity,
    queryFn: async () => {
      try {
        return await admin.session();
      } catch (e) {
        if (e instanceof ApiError && (e.status === 401 || e.status === 403)) return null;
        throw e;
      }
    },
  });
}

/** What the operator calls the store, if anything. Nobody has to be signed in for it. */
export const useStoreName = () => useQuery({ queryKey: ['store'], queryFn: admin.store, staleTime: Infinity }).data?.name;

export function WithSession({ session, children }: { session: Session; children: ReactNode }) {
  return <Current value={session}>{children}</Current>;
}

/** Shows the way in, and forgets everything that was read. */
export function forgetSession(client: QueryClient): void {
  // Not clear(): it would take the query of the session from under the page, which then goes on as it was.
  client.setQueryData(sessionKey, null);
  client.removeQueries({ predicate: q => q.queryKey[0] !== sessionKey[0] });
}

/** Ends the session here and at the server. */
export function useSignOut(): () => Promise<void> {
  const client = useQueryClient();
  return async () => {
    await admin.signOut();
    forgetSession(client);
  };
}
