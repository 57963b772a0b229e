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
    <Dialog title={`New access key for ${receipt.user || 'root'}`} onClose={onClose}>
      <Note state="warn">
        <strong>The secret key is shown only once.</strong> If you lose it, create a new access key.
      </Note>
      <dl className={css.secret}>
        <dt>Access key</dt>
        <dd>
          <code className="name-long">{accessKey}</code>
          <Copy text={accessKey} label="Copy access key" />
        </dd>
        <dt>Secret key</dt>
        <dd>
          <code className="name-long">{isShown ? secretKey : '•'.repeat(24)}</code>
          <IconButton label={isShown ? 'Hide secret key' : 'Show secret key'} onClick={() => show(!isShown)}>
            {isShown ? <IconEyeOff size={18} /> : <IconEye size={18} />}
          </IconButton>
          <Copy text={secretKey} label="Copy secret key" />
        </dd>
      </dl>
      {children}
      <Buttons>
        <Button kind="main" icon={<IconDownload size={18} />} onClick={save}>
          Download
        </Button>
        <Button onClick={onClose}>Done</Button>
      </Buttons>
    </Dialog>
  );
}
