import { useQuery, useQueryClient } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { s3 } from '../../api/s3';
import { Xml } from '../../api/xml';
import { Failure, Loading } from '../../parts/Answers';
import { orNull } from '../buckets/bucket';
import { TextSetting } from './TextSetting';

interface Props {
  bucket: string;
  /** The setting's query parameter in the S3 API. */
  name: string;
  /** The error code that means that the bucket does not have the setting. */
  missingCode: string;
  label: string;
  example: string;
  describe: (document: Xml | null) => ReactNode;
}

/** Shows a summary of a bucket setting, and an editor for its XML document. */
export function XmlSetting({ bucket, name, missingCode, label, example, describe }: Props) {
  const client = useQueryClient();
  const queryKey = ['bucket', bucket, name];
  const setting = useQuery({
    queryKey,
    queryFn: async ({ signal }) => {
      const response = await orNull(s3('GET', bucket, '', { [name]: '' }, { signal }), missingCode);
      return response === null ? null : indent(await response.text());
    },
  });
  if (setting.isPending) return <Loading rows={1} />;
  if (setting.isError) return <Failure error={setting.error} retry={() => void setting.refetch()} />;
  return (
    <>
      {describe(setting.data === null ? null : Xml.read(setting.data))}
      <TextSetting
        key={setting.data}
        label={label}
        text={setting.data}
        example={example}
        onSave={async text => {
          if (text === null) await s3('DELETE', bucket, '', { [name]: '' });
          else await s3('PUT', bucket, '', { [name]: '' }, { body: text });
          await client.invalidateQueries({ queryKey });
        }}
      />
    </>
  );
}

/** Puts each element on its own line. Values stay unchanged, even empty ones and those that are only white space. */
export function indent(xml: string): string {
  let depth = 0;
  return xml
    .replace(/<\?xml[^>]*\?>\s*/, '')
    .replace(/(<(\w+)>[^<]*<\/\2>|<[^>]+>)\s*/g, (_, element: string) => {
      if (element.startsWith('</')) depth--;
      const line = `${'  '.repeat(Math.max(0, depth))}${element}\n`;
      if (!element.includes('</') && !element.endsWith('/>')) depth++;
      return line;
    })
    .trimEnd();
}
