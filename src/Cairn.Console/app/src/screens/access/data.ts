import { useQuery, useQueryClient } from '@tanstack/react-query';
import { admin } from '../../api/admin';
import { useMay } from '../../frame/session';
import { useSaving } from '../../parts/useSaving';

// What one may not list is asked for by nobody, and is empty.
const useList = <R>(name: string, needs: string, ask: () => Promise<R[]>) => {
  const isAllowed = useMay()(needs);
  return useQuery({ queryKey: ['access', name], enabled: isAllowed, queryFn: ask });
};

export const usePolicies = () => useList('policies', 'admin:GetPolicy', admin.policies);
export const useUsers = () => useList('users', 'admin:ListUsers', admin.users);
export const useGroups = () => useList('groups', 'admin:ListGroups', admin.groups);
export const useRoles = () => useList('roles', 'admin:ListUsers', admin.roles);
export const useKeys = () => useList('keys', 'admin:ListServiceAccounts', admin.keys);

/** Does one change at a time, and reads the lists again. */
export function useChange() {
  const client = useQueryClient();
  const { isBusy, error, save } = useSaving();
  const change = (deed: () => Promise<unknown>, said?: string, undo?: () => Promise<unknown>): Promise<boolean> => {
    const withLists = (act: () => Promise<unknown>) => async () => {
      await act();
      await client.invalidateQueries({ queryKey: ['access'] });
    };
    return save(withLists(deed), said, undo === undefined ? undefined : withLists(undo));
  };

  return { isBusy, error, change };
}
