import type { Xml } from '../../api/xml';
import { names } from '../../format';
import { XmlSetting } from './XmlSetting';
import css from './Settings.module.css';

const Example = `<CORSConfiguration>
  <CORSRule>
    <AllowedOrigin>https://app.example.com</AllowedOrigin>
    <AllowedMethod>GET</AllowedMethod>
    <AllowedHeader>*</AllowedHeader>
  </CORSRule>
</CORSConfiguration>`;

export function Cors({ bucket }: { bucket: string }) {
  return (
    <XmlSetting
      bucket={bucket}
      name="cors"
      missingCode="NoSuchCORSConfiguration"
      label="CORS configuration"
      example={Example}
      describe={cors => <Rules rules={cors?.all('CORSRule') ?? []} />}
    />
  );
}

function Rules({ rules }: { rules: Xml[] }) {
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
    </>
  );
}
