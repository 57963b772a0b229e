import { useQuery } from '@tanstack/react-query';
import { metadataTables } from '../../api/inventory';
import { orNull } from '../buckets/bucket';

const PollMs = 3000;

/** The data is null if the bucket keeps neither an inventory nor a journal. */
export function useInventory(bucket: string) {
  return useQuery({
    queryKey: ['bucket', bucket, 'inventory'],
    queryFn: ({ signal }) => orNull(metadataTables.read(bucket, signal), 'MetadataConfigurationNotFound'),
    refetchInterval: query => Boolean(query.state.data) && PollMs,
  });
}
