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
    <Dialog title={`${deed} the selection`} onClose={onClose}>
      <form
        className={css.form}
        onSubmit={e => {
          e.preventDefault();
          onBegun(deed === 'Move' ? move(chosen, folder) : tag(chosen, name, value));
        }}>
        <TextField
          label={deed === 'Move' ? 'To the folder' : 'Name of the tag'}
          hint={deed === 'Move' && 'Its whole path in this bucket; / is the top. Nothing is replaced. Old versions and locks stay behind.'}
          error={isRefused && name !== '' && 'Choose another folder, outside of the selection.'}
          required
          autoFocus
          value={name}
          onChange={e => setName(e.target.value)}
        />
        {deed === 'Tag' && <TextField label="Value" value={value} onChange={e => setValue(e.target.value)} />}
        <p className="note">Keep the console open until it is done.</p>
        <Buttons>
          <Button kind="main" type="submit" disabled={isRefused}>
            {deed} them
          </Button>
          <Button onClick={onClose}>Cancel</Button>
        </Buttons>
      </form>
    </Dialog>
  );
}
