import { useQuery, useQueryClient } from '@tanstack/react-query';
import { s3, s3Xml } from '../../api/s3';
import { Failure } from '../../parts/Answers';
import { Switch } from '../../parts/Field';
import { orNull } from '../buckets/bucket';
import { useSaving } from '../../parts/useSaving';

/** Null: new objects are encrypted only if whoever writes them asks for it. */
export function useEncryption(bucket: string) {
  return useQuery({
    queryKey: ['bucket', bucket, 'encryption'],
    queryFn: async ({ signal }) => {
      const xml = await orNull(
        s3Xml('GET', bucket, '', { encryption: '' }, { signal }),
        'ServerSideEncryptionConfigurationNotFoundError',
      );
      const how = xml?.first('Rule')?.first('ApplyServerSideEncryptionByDefault');
      return how == null ? null : { algorithm: how.text('SSEAlgorithm') ?? '', key: how.text('KMSMasterKeyID') };
    },
  });
}

const Default =
  '<ServerSideEncryptionConfiguration xmlns="http://s3.amazonaws.com/doc/2006-03-01/"><Rule><ApplyServerSideEncryptionByDefault>' +
  '<SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>';

export function Encryption({ bucket }: { bucket: string }) {
  const client = useQueryClient();
  const encryption = useEncryption(bucket);
  const { isBusy, error, save } = useSaving();
  const set = async (isOn: boolean) => {
    if (isOn) await s3('PUT', bucket, '', { encryption: '' }, { body: Default });
    else await s3('DELETE', bucket, '', { encryption: '' });
    await client.invalidateQueries({ queryKey: ['bucket', bucket, 'encryption'] });
  };

  if (encryption.isError) return <Failure error={encryption.error} retry={() => void encryption.refetch()} />;
  return (
    <>
      <Switch
        checked={encryption.data != null}
        disabled={isBusy || encryption.data === undefined}
        onChange={e =>
          void save(
            () => set(e.target.checked),
            e.target.checked ? 'New objects are encrypted.' : 'New objects are encrypted only on request.',
          )
        }>
        Encrypt all new objects
      </Switch>
      <p className="note">
        {encryption.data?.key ? (
          <>
            Encryption uses the master key <code>{encryption.data.key}</code>.{' '}
          </>
        ) : (
          'Encryption uses the master keys of the store. '
        )}
        Existing objects are not changed.
      </p>
      {error !== null && <Failure error={error} />}
    </>
  );
}
