import { useState, type ReactNode } from 'react';
import { ApiError } from '../api/request';
import { time } from '../format';
import { IconCheck, IconCopy } from '../icons';
import { Button, IconButton } from './Button';
import { Note } from './State';
import css from './Answers.module.css';

/** Nothing yet, or nothing found: one sentence, and the button that changes it. */
export function Empty({ title, children, action }: { title: ReactNode; children?: ReactNode; action?: ReactNode }) {
  return (
    <div className={css.empty}>
      <h2>{title}</h2>
      {children && <p>{children}</p>}
      {action}
    </div>
  );
}

/** A part that failed says so in its own place. `needs` is the action that it takes: S3 refuses without naming it. */
export function Failure({ error, retry, title, needs }: { error: unknown; retry?: () => void; title?: string; needs?: string }) {
  const isRefused = needs !== undefined && error instanceof ApiError && error.message === 'Access Denied';
  const id = error instanceof ApiError ? error.requestId : null;
  return (
    <div role="alert">
      <Note state="bad" action={retry && <Button onClick={retry}>Try again</Button>}>
        {title && <strong>{title} </strong>}
        {isRefused ? (
          <>
            You need the permission <code>{needs}</code> to view this. Ask an administrator to grant it.
          </>
        ) : error instanceof Error ? (
          error.message
        ) : (
          String(error)
        )}
        {id && (
          <span className={css.request}>
            Request ID <code>{id}</code> <Copy text={id} label="Copy request ID" />
          </span>
        )}
      </Note>
    </div>
  );
}

/** The shape of what comes. For the first 200 ms nothing is shown, so that quick answers do not flicker. */
export function Loading({ rows = 3, height = 36 }: { rows?: number | undefined; height?: number | undefined }) {
  return (
    <div className={css.loading} role="status">
      <span className="heard">Loading</span>
      {Array.from({ length: rows }, (_, i) => (
        <div key={i} style={{ height }} />
      ))}
    </div>
  );
}

interface Query<T> {
  data: T | undefined;
  error: unknown;
  isError: boolean;
  dataUpdatedAt: number;
  refetch: () => unknown;
}

/**
 * What a query answered, or why it did not, or the shape of what comes. Old data stays when a later answer fails, and says how
 * old it is.
 */
export function Loaded<T>({
  query,
  rows,
  height,
  children,
}: {
  query: Query<T>;
  rows?: number;
  height?: number;
  children: (data: T) => ReactNode;
}) {
  if (query.data === undefined) {
    return query.isError ? (
      <Failure error={query.error} retry={() => void query.refetch()} />
    ) : (
      <Loading rows={rows} height={height} />
    );
  }

  return (
    <>
      {query.isError && (
        <Failure error={query.error} title={`Last updated ${time(new Date(query.dataUpdatedAt))}.`} retry={() => void query.refetch()} />
      )}
      {children(query.data)}
    </>
  );
}

/** Copies through the clipboard, or by selection where the page came without TLS and the browser refuses the clipboard. */
export async function copyText(text: string): Promise<void> {
  if (navigator.clipboard !== undefined) return navigator.clipboard.writeText(text);
  const area = document.createElement('textarea');
  area.value = text;
  (document.querySelector('dialog[open]') ?? document.body).append(area);
  area.select();
  const isDone = document.execCommand('copy');
  area.remove();
  if (!isDone) throw new Error('The browser could not copy to the clipboard.');
}

export function Copy({ text, label = 'Copy' }: { text: string; label?: string }) {
  const [isDone, setDone] = useState(false);
  return (
    <IconButton
      label={isDone ? 'Copied' : label}
      className={css.copy}
      onClick={() => {
        copyText(text).then(
          () => {
            setDone(true);
            setTimeout(() => setDone(false), 2000);
          },
          () => {},
        );
      }}>
      {isDone ? <IconCheck size={16} /> : <IconCopy size={16} />}
    </IconButton>
  );
}

/** A command that does the same as the screen. `copied` is its real text where the shown one masks a secret. */
export function Command({ children, copied = children }: { children: string; copied?: string }) {
  return (
    <div className={css.command}>
      <pre>{children}</pre>
      <Copy text={copied} label="Copy command" />
    </div>
  );
}
