import { useEffect, useRef, useState, type ReactNode } from 'react';
import { IconX } from '../icons';
import { Button, IconButton } from './Button';
import { TextField } from './Field';
import { Failure } from './Answers';
import css from './Dialog.module.css';

/** For decisions only. The browser keeps the focus inside; Escape and the veil close it. */
export function Dialog({
  title,
  onClose,
  children,
  isWide,
}: {
  title: ReactNode;
  onClose: () => void;
  children: ReactNode;
  isWide?: boolean;
}) {
  const ref = useRef<HTMLDialogElement>(null);
  useEffect(() => {
    const dialog = ref.current!;
    if (!dialog.open) dialog.showModal();
    return () => dialog.close();
  }, []);

  return (
    <dialog
      ref={ref}
      className={`${css.dialog} ${isWide ? css.wide : ''}`}
      aria-labelledby="dialog-title"
      onCancel={e => {
        // A file chooser inside the dialog sends the same event when it is left.
        if (e.target !== ref.current) return;
        e.preventDefault();
        onClose();
      }}
      onMouseDown={e => {
        if (e.target === ref.current) onClose();
      }}>
      <div className={css.body}>
        <header>
          <h2 id="dialog-title" className="name-long">
            {title}
          </h2>
          <IconButton label="Close" onClick={onClose}>
            <IconX size={20} />
          </IconButton>
        </header>
        {children}
      </div>
    </dialog>
  );
}

/** The line of buttons at the end of a dialog. */
export function Buttons({ children }: { children: ReactNode }) {
  return <div className={css.buttons}>{children}</div>;
}

/**
 * Asks before something that cannot be undone. `deed` names it ("Delete bucket and contents"), `stay` the other button
 * ("Cancel"). With `typed` the name must be typed first.
 */
export function Ask({
  title,
  children,
  deed,
  stay,
  typed,
  onDo,
  onClose,
}: {
  title: ReactNode;
  children: ReactNode;
  deed: string;
  stay: string;
  typed?: string;
  onDo: () => Promise<unknown>;
  onClose: () => void;
}) {
  const [text, setText] = useState('');
  const [error, setError] = useState<unknown>(null);
  const [isBusy, setBusy] = useState(false);
  const act = async () => {
    setBusy(true);
    setError(null);
    try {
      await onDo();
      onClose();
    } catch (e) {
      setError(e);
      setBusy(false);
    }
  };

  return (
    <Dialog title={title} onClose={onClose}>
      <form
        onSubmit={e => {
          e.preventDefault();
          void act();
        }}
        className={css.form}>
        <div>{children}</div>
        {typed !== undefined && (
          <TextField
            label={
              <>
                Type <bdi className="mono">{typed}</bdi> to confirm
              </>
            }
            value={text}
            onChange={e => setText(e.target.value)}
            autoFocus
          />
        )}
        {error !== null && <Failure error={error} />}
        <Buttons>
          <Button kind="danger" type="submit" isBusy={isBusy} disabled={typed !== undefined && text !== typed}>
            {deed}
          </Button>
          <Button onClick={onClose}>{stay}</Button>
        </Buttons>
      </form>
    </Dialog>
  );
}
