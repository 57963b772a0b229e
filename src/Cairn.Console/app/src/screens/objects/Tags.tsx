import { useQuery, useQueryClient } from '@tanstack/react-query';
import { s3, s3Xml } from '../../api/s3';
import { Failure, Loading } from '../../parts/Answers';
import { tagging } from '../buckets/bucket';
import { TagEditor } from '../buckets/TagEditor';
import css from './Details.module.css';

export async function readTags(bucket: string, key: string, version: string | null, signal: AbortSignal) {
  const xml = await s3Xml('GET', bucket, key, { tagging: '', versionId: version }, { signal });
  return (xml.first('TagSet')?.all('Tag') ?? []).map((t): [string, string] => [t.text('Key') ?? '', t.text('Value') ?? '']);
}

export function Tags({ bucket, objectKey, version }: { bucket: string; objectKey: string; version: string | null }) {
  const client = useQueryClient();
  const queryKey = ['object', bucket, objectKey, 'tags', version];
  const tags = useQuery({
    queryKey,
    queryFn: ({ signal }) => readTags(bucket, objectKey, version, signal),
  });
  return (
    <section className={css.section}>
      <h3>Tags</h3>
      {tags.isPending && <Loading rows={1} />}
      {tags.isError && <Failure error={tags.error} retry={() => void tags.refetch()} />}
      {tags.data && (
        <TagEditor
          tags={tags.data}
          most={10}
          onSave={async next => {
            await s3('PUT', bucket, objectKey, { tagging: '', versionId: version }, { body: tagging(next) });
            client.setQueryData(queryKey, next);
          }}
        />
      )}
    </section>
  );
}
