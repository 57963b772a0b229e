import { useQuery } from '@tanstack/react-query';
import { listVersions } from '../../api/s3';
import { bytes, count, counted } from '../../format';
import { Loading } from '../../parts/Answers';
import { Ask } from '../../parts/Dialog';
import { toast } from '../../parts/toasts';
import { deleteBucket } from './bucket';

/** Counting further would keep one waiting; that there is much is clear by then. */
const MostPages = 10;

/** Asks for the bucket's name, and says what would be lost with it. */
export function DeleteBucket({ bucket, onClose, onDeleted }: { bucket: string; onClose: () => void; onDeleted: () => void }) {
  const content = useQuery({
    queryKey: ['bucket', bucket, 'content'],
    gcTime: 0,
    queryFn: async ({ signal }) => {
      const sum = { versions: 0, bytes: 0, isAll: false };
      let page = await listVersions(bucket, {}, signal);
      for (let i = 1; ; i++) {
        sum.versions += page.versions.length;
        sum.bytes += page.versions.reduce((n, v) => n + v.size, 0);
        sum.isAll = page.next === null;
        if (page.next === null || i === MostPages) return sum;
        page = await listVersions(bucket, { from: page.next }, signal);
      }
    },
  });

  const isEmpty = content.data?.versions === 0;
  return (
    <Ask
      title={`Delete ${bucket}?`}
      typed={bucket}
      deed={isEmpty ? 'Delete bucket' : 'Delete bucket and contents'}
      stay="Cancel"
      onClose={onClose}
      onDo={async () => {
        // Emptiness is the server's to judge: an object may have come since it was counted.
        await deleteBucket(bucket, !isEmpty);
        toast(`${bucket} was deleted.`);
        onDeleted();
      }}>
      {content.isPending ? (
        <Loading rows={1} height={20} />
      ) : content.isError ? (
        <p>The objects in this bucket could not be counted. All of them will be deleted. This cannot be undone.</p>
      ) : isEmpty ? (
        <p>The bucket is empty. Its settings will be deleted with it.</p>
      ) : (
        <p>
          <strong>
            {content.data.isAll ? '' : 'More than '}
            {counted(content.data.versions, 'object version')} ({bytes(content.data.bytes)})
          </strong>{' '}
          will be deleted{content.data.isAll ? '' : `; only the first ${count(MostPages * 1000)} were counted`}. This
          cannot be undone.
        </p>
      )}
    </Ask>
  );
}
