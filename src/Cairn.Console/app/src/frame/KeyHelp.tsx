import { Dialog } from '../parts/Dialog';
import { Switch } from '../parts/Field';
import { useLetters } from './keys';
import css from './KeyHelp.module.css';

const keys: [string, string][] = [
  ['Ctrl K', 'go to or do'],
  ['/', 'search in this list'],
  ['J K, arrows', 'move'],
  ['Home, End', 'first, last'],
  ['X, Space', 'select; with Shift a range'],
  ['Enter', 'open'],
  ['Esc', 'close, then clear the selection'],
  ['S', 'share'],
  ['U', 'upload'],
  ['Ctrl Enter', 'run the statement'],
  ['?', 'this list'],
];

export function KeyHelp({ onClose }: { onClose: () => void }) {
  const [areOn, turn] = useLetters();
  return (
    <Dialog title="Keys" onClose={onClose}>
      <dl className={css.keys}>
        {keys.map(([key, does]) => (
          <div key={key}>
            <dt>
              <kbd>{key}</kbd>
            </dt>
            <dd>{does}</dd>
          </div>
        ))}
      </dl>
      <Switch checked={areOn} onChange={e => turn(e.target.checked)}>
        Single letters do something
      </Switch>
    </Dialog>
  );
}
