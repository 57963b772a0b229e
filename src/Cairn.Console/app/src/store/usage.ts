import { useQuery } from '@tanstack/react-query';
import { admin } from '../api/admin';
import type { BucketReport } from '../api/types';

const RefreshMs = 10_000;

/** From this share of its quota on, a bucket is marked. */
const NearlyFull = 0.9;

/** The figures of the buckets whose names begin with a prefix. */
export function useBucketReports(prefix = '') {
  return useQuery({
    queryKey: ['buckets', 'usage', prefix],
    queryFn: async ({ signal }) => {
      const pages = [await admin.buckets(prefix, undefined, signal)];
      while (pages.at(-1)!.next !== undefined) pages.push(await admin.buckets(prefix, pages.at(-1)!.next, signal));
      const all = pages.flatMap(p => p.buckets);
      return {
        isKept: pages[0]!.isKept,
        byName: new Map(all.map(b => [b.name, b])),
        /** Null unless every bucket has a size. */
        total: all.every(b => b.usage) ? all.reduce((sum, b) => sum + b.usage!.size, 0) : null,
      };
    },
    // A store that keeps no figures counts for each request.
    refetchInterval: q => (q.state.data?.isKept ? RefreshMs : false),
  });
}

/** The share of its quota that a bucket holds, where that calls for a warning. */
export function fullness(bucket: BucketReport | undefined): number | null {
  const share = bucket?.usage && bucket.quota ? bucket.usage.size / bucket.quota : 0;
  return share >= NearlyFull ? share : null;
}

/** What is below a prefix, and its outline. */
export function usePrefixUsage(bucket: string, prefix: string) {
  return useQuery({
    queryKey: ['usage', bucket, prefix, 'outline'],
    staleTime: RefreshMs,
    queryFn: ({ signal }) => admin.usage(bucket, prefix, true, signal),
  });
}

let lastFolder: Promise<unknown> = Promise.resolve();

/** Folders ask one after the other, so that they never hold up the list; one that has left the view by then does not ask. */
export function useFolderUsage(bucket: string, prefix: string) {
  return useQuery({
    queryKey: ['usage', bucket, prefix],
    staleTime: 6 * RefreshMs,
    retry: false,
    queryFn: ({ signal }) => {
      const answer = lastFolder.then(() => {
        signal.throwIfAborted();
        return admin.usage(bucket, prefix, false, signal);
      });
      lastFolder = Promise.allSettled([answer]);
      return answer;
    },
  });
}
