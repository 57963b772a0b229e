import { useState } from 'react';
import { admin } from '../../api/admin';
import type { KeyReceipt } from '../../api/types';
import { useMay, useSession } from '../../frame/session';
import { IconPlug } from '../../icons';
import { Command, Failure } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { Buttons, Dialog } from '../../parts/Dialog';
import { Check, Segments } from '../../parts/Field';
import { useSaving } from '../../parts/useSaving';
import { Secret } from '../access/Secret';
import { folderPolicy } from '../access/templates';

const quote = (text: string) => `'${text.replaceAll("'", `'\\''`)}'`;

const programs = {
  'AWS CLI': (url: string, bucket: string) => `aws --endpoint-url ${quote(url)} s3 ls ${quote(`s3://${bucket}`)}`,
  rclone: (url: string, bucket: string) =>
    `rclone --s3-provider Other --s3-env-auth --s3-no-check-bucket --s3-endpoint ${quote(url)} ls ${quote(`:s3:${bucket}`)}`,
  Python: (url: string, bucket: string) =>
    `python3 -c ${quote(`import boto3\ns3 = boto3.client("s3", endpoint_url=${JSON.stringify(url)})\nprint(s3.list_objects_v2(Bucket=${JSON.stringify(bucket)}))`)}`,
};
type Program = keyof typeof programs;

/** Makes an access key for one bucket, and commands that use it. */
export function Connect({ bucket }: { bucket: string }) {
  const { endpoint } = useSession();
  const [isAsking, ask] = useState(false);
  const [canWrite, setWrite] = useState(true);
  const [receipt, setReceipt] = useState<KeyReceipt | null>(null);
  const [program, setProgram] = useState<Program>('AWS CLI');
  const { isBusy, error, save } = useSaving();
  if (!useMay()('admin:CreateServiceAccount') || endpoint === undefined) return null;
  const make = async () => {
    setReceipt(await admin.addKey({ policy: folderPolicy(bucket, '', canWrite), description: `For the bucket ${bucket}` }));
    ask(false);
  };
  const command = (secret: string) =>
    `export AWS_ACCESS_KEY_ID=${receipt!.accessKey}\nexport AWS_SECRET_ACCESS_KEY=${quote(secret)}\n${programs[program](endpoint, bucket)}`;

  return (
    <>
      <Button icon={<IconPlug size={18} />} onClick={() => ask(true)}>
        Connect an application
      </Button>
      {isAsking && (
        <Dialog title={`Connect an application to ${bucket}`} onClose={() => ask(false)}>
          <p>The application gets an access key that is limited to this bucket.</p>
          <Check checked={canWrite} onChange={e => setWrite(e.target.checked)}>
            Also allow writing and deleting
          </Check>
          {error !== null && <Failure error={error} />}
          <Buttons>
            <Button kind="main" isBusy={isBusy} onClick={() => void save(make)}>
              Create access key
            </Button>
          </Buttons>
        </Dialog>
      )}
      {receipt !== null && (
        <Secret receipt={receipt} onClose={() => setReceipt(null)}>
          <Segments
            label="Client"
            value={program}
            options={(Object.keys(programs) as Program[]).map(value => ({ value, text: value }))}
            onChange={setProgram}
          />
          <Command copied={command(receipt.secretKey!)}>{command('••••••••')}</Command>
        </Secret>
      )}
    </>
  );
}
