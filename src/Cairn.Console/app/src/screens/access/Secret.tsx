import { useState, type ReactNode } from 'react';
import type { KeyReceipt } from '../../api/types';
import { IconDownload, IconEye, IconEyeOff } from '../../icons';
import { Copy } from '../../parts/Answers';
import { Button, IconButton } from '../../parts/Button';
import { Buttons, Dialog } from '../../parts/Dialog';
import { Note } from '../../parts/State';
import { saveBlob } from '../objects/download';
import css from './Access.module.css';

/** The only time that a secret is seen. It is masked, since somebody may look over the shoulder. */
export function Secret({ receipt, onClose, children }: { receipt: KeyReceipt; onClose: () => void; children?: ReactNode }) {
  const [isShown, show] = useState(false);
  const { accessKey = '', secretKey = '' } = receipt;
  const save = () => {
    // The form that the command line of AWS and many other programs read.
    const text = `[default]\naws_access_key_id = ${accessKey}\naws_secret_access_key = ${secretKey}\n`;
    saveBlob(new Blob([text], { type: 'text/plain' }), `${accessKey}.credentials`);
  };

  return (
    <Dialog title={`A new access key of ${receipt.user || 'root'}`} onClose={onClose}>
      <Note state="warn">
        <strong>The secret is shown once.</strong> If it is lost, make another key.
      </Note>
      <dl className={css.secret}>
        <dt>Access key</dt>
        <dd>
          <code className="name-long">{accessKey}</code>
          <Copy text={accessKey} label="Copy the access key" />
        </dd>
        <dt>Secret key</dt>
        <dd>
          <code className="name-long">{isShown ? secretKey : '•'.repeat(24)}</code>
          <IconButton label={isShown ? 'Hide it' : 'Show it'} onClick={() => show(!isShown)}>
            {isShown ? <IconEyeOff size={18} /> : <IconEye size={18} />}
          </IconButton>
          <Copy text={secretKey} label="Copy the secret key" />
        </dd>
      </dl>
      {children}
      <Buttons>
        <Button kind="main" icon={<IconDownload size={18} />} onClick={save}>
          Download
        </Button>
        <Button onClick={onClose}>I have it</Button>
      </Buttons>
    </Dialog>
  );
}
