import { useState } from 'react';
import { useSession } from '../../frame/session';
import { Command } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { quote } from '../../shell';
import { asJson } from './rules';
import css from './Settings.module.css';

/** Lifecycle rules for a script. S3 sets all rules at once, so both forms hold all of them. */
export function AsText({ bucket, document }: { bucket: string; document: string }) {
  const { endpoint = 'https://ADDRESS' } = useSession();
  const [form, show] = useState<'json' | 'command' | null>(null);
  const button = (which: 'json' | 'command', text: string) => (
    <Button kind="quiet" aria-expanded={form === which} onClick={() => show(form === which ? null : which)}>
      {text}
    </Button>
  );
  return (
    <>
      <span className={css.asText}>
        {button('json', 'Show JSON')}
        {button('command', 'Show CLI command')}
      </span>
      {form !== null && (
        <div className={css.text}>
          <Command>
            {form === 'json'
              ? asJson(document, 2)
              : `aws --endpoint-url ${quote(endpoint)} s3api put-bucket-lifecycle-configuration --bucket ${quote(bucket)} \\\n` +
                `  --lifecycle-configuration ${quote(asJson(document))}`}
          </Command>
        </div>
      )}
    </>
  );
}
