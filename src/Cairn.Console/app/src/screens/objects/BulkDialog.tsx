import { useState } from 'react';
import { Button } from '../../parts/Button';
import { Buttons, Dialog } from '../../parts/Dialog';
import { TextField } from '../../parts/Field';
import { asPrefix } from '../access/templates';
import { isInside, move, tag, type Chosen } from './bulk';
import css from './Objects.module.css';

interface Props {
  deed: 'Move' | 'Tag';
  chosen: Chosen;
  onClose: () => void;
  onBegun: (work: Promise<void>) => void;
}

/** Asks where a selection is to go, or which tag it is to get. */
export function BulkDialog({ deed, chosen, onClose, onBegun }: Props) {
  const [name, setName] = useState('');
  const [value, setValue] = useState('');
  const folder = asPrefix(name.replace(/^\/+/, ''));
  const isRefused = deed === 'Move' && isInside(chosen, folder);
  return (
    <Dialog title={`${deed} selected objects`} onClose={onClose}>
      <form
        className={css.form}
        onSubmit={e => {
          e.preventDefault();
          onBegun(deed === 'Move' ? move(chosen, folder) : tag(chosen, name, value));
        }}>
        <TextField
          label={deed === 'Move' ? 'Destination folder' : 'Tag key'}
          hint={
            deed === 'Move' &&
            'Enter the full path in this bucket, or / for the root. Nothing is overwritten. Old versions, locks and ACLs are not moved.'
          }
          error={isRefused && name !== '' && 'Choose a different folder outside the selection.'}
          required
          autoFocus
          value={name}
          onChange={e => setName(e.target.value)}
        />
        {deed === 'Tag' && <TextField label="Value" value={value} onChange={e => setValue(e.target.value)} />}
        <p className="note">Keep the console open until the operation finishes.</p>
        <Buttons>
          <Button kind="main" type="submit" disabled={isRefused}>
            {deed} objects
          </Button>
          <Button onClick={onClose}>Cancel</Button>
        </Buttons>
      </form>
    </Dialog>
  );
}
