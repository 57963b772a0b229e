import { useQuery } from '@tanstack/react-query';
import { admin } from '../api/admin';
import { listBuckets } from '../api/s3';
import { may, useSession } from '../frame/session';

// What several screens look at. Old data stays while new comes; what the caller may not see is not asked for.

const Often = 5_000;

function useAllowed(action: string): boolean {
  return may(useSession(), action);
}

export const useVerdict = () =>
  useQuery({
    queryKey: ['verdict'],
    queryFn: ({ signal }) => admin.verdict(signal),
    refetchInterval: Often,
    enabled: useAllowed('admin:ServerInfo'),
  });

export const useCapacity = () =>
  useQuery({
    queryKey: ['capacity'],
    queryFn: ({ signal }) => admin.capacity(signal),
    refetchInterval: 12 * Often,
    enabled: useAllowed('admin:ServerInfo'),
  });

export const useCluster = () =>
  useQuery({
    queryKey: ['cluster'],
    queryFn: ({ signal }) => admin.cluster(signal),
    refetchInterval: Often,
    enabled: useAllowed('admin:ServerInfo'),
  });

export const useLayout = () =>
  useQuery({
    queryKey: ['layout'],
    queryFn: ({ signal }) => admin.layout(signal),
    refetchInterval: Often,
    enabled: useAllowed('admin:PoolInfo'),
  });

/** The buckets that the caller may see. An empty list is watched, because the first bucket often comes from another client. */
export const useBuckets = () =>
  useQuery({
    queryKey: ['buckets'],
    queryFn: ({ signal }) => listBuckets(signal),
    refetchInterval: query => query.state.data?.length === 0 && Often,
  });
