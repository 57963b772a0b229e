import { Root } from '../root';
import type { ComponentProps, ReactNode } from 'react';
import { navigate } from '../routes';
import css from './Button.module.css';

type Kind = 'main' | 'plain' | 'quiet' | 'danger';

interface Looks {
  /** One main button a screen; danger is for what cannot be undone. */
  kind?: Kind;
  icon?: ReactNode;
  isBusy?: boolean;
}

export function Button({
  kind = 'plain',
  icon,
  isBusy,
  disabled,
  className = '',
  children,
  ...rest
}: Looks & ComponentProps<'button'>) {
  return (
    <button
      type="button"
      {...rest}
      disabled={disabled || isBusy}
      aria-busy={isBusy}
      className={`${css.button} ${css[kind]} ${className}`}>
      {isBusy ? <span className={css.busy} aria-hidden /> : icon}
      {children}
    </button>
  );
}

/** A square button with a picture; the label is read out and shown on hover. */
export function IconButton({
  label,
  kind = 'quiet',
  className = '',
  children,
  ...rest
}: { label: string; kind?: Kind } & ComponentProps<'button'>) {
  return (
    <button
      type="button"
      {...rest}
      aria-label={label}
      title={label}
      className={`${css.button} ${css[kind]} ${css.square} ${className}`}>
      {children}
    </button>
  );
}

/** A link within the page: no reload, but a new tab where the reader asks for one. */
export function Link({ to, className, onClick, ...rest }: { to: string } & ComponentProps<'a'>) {
  return (
    <a
      {...rest}
      href={Root + to}
      className={className}
      onClick={e => {
        onClick?.(e);
        if (e.defaultPrevented || e.button !== 0 || e.ctrlKey || e.metaKey || e.shiftKey || e.altKey) return;
        e.preventDefault();
        navigate(to);
      }}
    />
  );
}

export function ButtonLink({
  to,
  kind = 'plain',
  icon,
  children,
  className = '',
}: {
  to: string;
  kind?: Kind;
  icon?: ReactNode;
  children: ReactNode;
  className?: string;
}) {
  return (
    <Link to={to} className={`${css.button} ${css[kind]} ${className}`}>
      {icon}
      {children}
    </Link>
  );
}
