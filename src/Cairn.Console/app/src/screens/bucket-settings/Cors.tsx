import { useQuery, useQueryClient } from '@tanstack/react-query';
import { s3 } from '../../api/s3';
import { Xml } from '../../api/xml';
import { names } from '../../format';
import { Failure, Loading } from '../../parts/Answers';
import { orNull } from '../buckets/bucket';
import { TextSetting } from './TextSetting';
import css from './Settings.module.css';

const Example = `<CORSConfiguration>
  <CORSRule>
    <AllowedOrigin>https://app.example.com</AllowedOrigin>
    <AllowedMethod>GET</AllowedMethod>
    <AllowedHeader>*</AllowedHeader>
  </CORSRule>
</CORSConfiguration>`;

export function Cors({ bucket }: { bucket: string }) {
  const client = useQueryClient();
  const queryKey = ['bucket', bucket, 'cors'];
  const cors = useQuery({
    queryKey,
    queryFn: async ({ signal }) => {
      const response = await orNull(s3('GET', bucket, '', { cors: '' }, { signal }), 'NoSuchCORSConfiguration');
      return response === null ? null : indent(await response.text());
    },
  });
  if (cors.isPending) return <Loading rows={1} />;
  if (cors.isError) return <Failure error={cors.error} retry={() => void cors.refetch()} />;
  const rules = cors.data === null ? [] : Xml.read(cors.data).all('CORSRule');
  return (
    <>
      {rules.length === 0 && <p>No cross-origin requests are allowed. CORS applies only to browsers.</p>}
      {rules.length > 0 && (
        <ul className={css.sentences}>
          {rules.map((r, i) => (
            <li key={i}>
              Pages from <strong>{names(r.all('AllowedOrigin').map(o => (o.value === '*' ? 'any origin' : o.value)))}</strong> may
              send{' '}
              {names(
                r.all('AllowedMethod').map(m => m.value),
                5,
              )}
              .
            </li>
          ))}
        </ul>
      )}
      <TextSetting
        key={cors.data}
        label="CORS configuration"
        text={cors.data}
        example={Example}
        onSave={async text => {
          if (text === null) await s3('DELETE', bucket, '', { cors: '' });
          else await s3('PUT', bucket, '', { cors: '' }, { body: text });
          await client.invalidateQueries({ queryKey });
        }}
      />
    </>
  );
}

/** A line for each element that holds others or a value. */
export function indent(xml: string): string {
  let depth = 0;
  return xml
    .replace(/<\?xml[^>]*\?>\s*/, '')
    .replace(/>\s+</g, '><')
    .replace(/></g, '>\n<')
    .split('\n')
    .map(line => {
      if (line.startsWith('</')) depth--;
      const text = '  '.repeat(Math.max(0, depth)) + line;
      if (/^<[^/!?][^>]*[^/]>$/.test(line)) depth++;
      return text;
    })
    .join('\n');
}
