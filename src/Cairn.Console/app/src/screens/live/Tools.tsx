import { useEffect, useRef, useState, type ReactNode } from 'react';
import { useKeys } from '../../frame/keys';
import { IconDownload, IconFilter, IconPlayerPause, IconPlayerPlay } from '../../icons';
import { Button, IconButton } from '../../parts/Button';
import { TextField } from '../../parts/Field';
import { useValues } from '../../routes';
import css from './Live.module.css';

/** Each change of the filter asks all nodes anew, so it waits for a pause in typing. */
const TypingMs = 300;

/** Stops the view while the recording goes on. Another stream is not held. */
export function useHold<Row>(stream: string, rows: Row[] | undefined) {
  const [held, setHeld] = useState<{ stream: string; rows: Row[] | undefined } | null>(null);
  if (held !== null && held.stream !== stream) setHeld(null);
  const hold = () => setHeld(held ?? { stream, rows });
  const button = (
    <Button
      kind={held ? 'main' : 'plain'}
      className={css.hold}
      icon={held ? <IconPlayerPlay size={18} stroke={1.6} /> : <IconPlayerPause size={18} stroke={1.6} />}
      onClick={held ? () => setHeld(null) : hold}>
      {held ? 'Resume' : 'Pause'}
    </Button>
  );
  return { rows: held?.rows ?? rows, hold, button };
}

interface Props {
  first: ReactNode;
  placeholder: string;
  /** By their names in the address. */
  switches: Record<string, string>;
  note: ReactNode;
  file: string;
  rows: unknown[] | undefined;
}

/** The line above a list. Filter and switches are kept in the address. */
export function Tools({ first, placeholder, switches, note, file, rows }: Props) {
  const [values, change] = useValues();
  const [typed, setTyped] = useState<string | null>(null);
  const field = useRef<HTMLInputElement>(null);
  useKeys({ '/': () => field.current?.focus() });
  useEffect(() => {
    if (typed === null) return;
    const timer = setTimeout(() => {
      change({ text: typed || null, open: null }, { replace: true });
      setTyped(null);
    }, TypingMs);
    return () => clearTimeout(timer);
  }, [typed]);

  const save = () => {
    const link = document.createElement('a');
    link.href = URL.createObjectURL(new Blob(rows!.map(row => `${JSON.stringify(row)}\n`)));
    link.download = file;
    link.click();
    URL.revokeObjectURL(link.href);
  };

  return (
    <div className={css.tools}>
      {first}
      <div className={css.filter}>
        <TextField
          ref={field}
          label="Filter"
          isBare
          icon={<IconFilter size={16} stroke={1.6} />}
          placeholder={placeholder}
          maxLength={1024}
          value={typed ?? values.get('text') ?? ''}
          onChange={e => setTyped(e.target.value)}
        />
      </div>
      {Object.entries(switches).map(([name, text]) => (
        <Button key={name} aria-pressed={values.has(name)} onClick={() => change({ [name]: values.has(name) ? null : '1', open: null })}>
          {text}
        </Button>
      ))}
      <div className={css.end}>
        <span>{note}</span>
        <IconButton label="Download this list" kind="plain" disabled={!rows?.length} onClick={save}>
          <IconDownload size={18} stroke={1.6} />
        </IconButton>
      </div>
    </div>
  );
}
