import { Dialog } from '../parts/Dialog';
import { Switch } from '../parts/Field';
import { useLetters } from './keys';
import css from './KeyHelp.module.css';

const keys: [string, string][] = [
  ['Ctrl K', 'quick search'],
  ['/', 'search in this list'],
  ['J K, arrows', 'move up or down'],
  ['Home, End', 'go to the first or last row'],
  ['X, Space', 'select; hold Shift for a range'],
  ['Enter', 'open'],
  ['Esc', 'close, then clear the selection'],
  ['S', 'share'],
  ['U', 'upload'],
  ['Ctrl Enter', 'run the statement'],
  ['?', 'show these shortcuts'],
];

export function KeyHelp({ onClose }: { onClose: () => void }) {
  const [areOn, turn] = useLetters();
  return (
    <Dialog title="Keyboard shortcuts" onClose={onClose}>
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
        Enable single-key shortcuts
      </Switch>
    </Dialog>
  );
}
