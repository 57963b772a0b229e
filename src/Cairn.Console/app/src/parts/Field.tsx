import { useId, useState, type ComponentProps, type ReactNode } from 'react';
import { IconEye, IconEyeOff } from '../icons';
import css from './Field.module.css';

interface Around {
  label: ReactNode;
  /** What to know before filling it in. */
  hint?: ReactNode;
  /** What the server or the page refuses about this field. */
  error?: ReactNode;
  /** The label is only read out. */
  isBare?: boolean;
}

/** Label, note and error around any control; the child gets the ids that tie them together. */
export function Field({
  label,
  hint,
  error,
  isBare,
  children,
}: Around & { children: (ids: { id: string; 'aria-describedby': string | undefined; 'aria-invalid': boolean }) => ReactNode }) {
  const id = useId();
  const notes = [hint && `${id}-hint`, error && `${id}-error`].filter(Boolean).join(' ') || undefined;
  return (
    <div className={css.field}>
      <label htmlFor={id} className={isBare ? 'heard' : css.label}>
        {label}
      </label>
      {children({ id, 'aria-describedby': notes, 'aria-invalid': Boolean(error) })}
      {hint && (
        <p id={`${id}-hint`} className={css.hint}>
          {hint}
        </p>
      )}
      {error && (
        <p id={`${id}-error`} className={css.error} role="alert">
          {error}
        </p>
      )}
    </div>
  );
}

export function TextField({
  label,
  hint,
  error,
  isBare,
  icon,
  className = '',
  ...rest
}: Around & { icon?: ReactNode } & ComponentProps<'input'>) {
  return (
    <Field label={label} hint={hint} error={error} isBare={isBare ?? false}>
      {ids => (
        <span className={css.box}>
          {icon && <span className={css.icon}>{icon}</span>}
          <input
            type="text"
            autoComplete="off"
            spellCheck={false}
            {...rest}
            {...ids}
            className={`${css.input} ${icon ? css.withIcon : ''} ${className}`}
          />
        </span>
      )}
    </Field>
  );
}

/** A secret: hidden until its reader asks to see it. */
export function PasswordField({ label, hint, error, ...rest }: Around & ComponentProps<'input'>) {
  const [isShown, show] = useState(false);
  return (
    <Field label={label} hint={hint} error={error}>
      {ids => (
        <span className={css.box}>
          <input
            autoComplete="current-password"
            spellCheck={false}
            {...rest}
            {...ids}
            type={isShown ? 'text' : 'password'}
            className={`${css.input} ${css.withButton}`}
          />
          <button
            type="button"
            className={css.inside}
            aria-label={isShown ? 'Hide' : 'Show'}
            onClick={() => show(!isShown)}>
            {isShown ? <IconEyeOff size={20} /> : <IconEye size={20} />}
          </button>
        </span>
      )}
    </Field>
  );
}

export function TextArea({ label, hint, error, isBare, className = '', ...rest }: Around & ComponentProps<'textarea'>) {
  return (
    <Field label={label} hint={hint} error={error} isBare={isBare ?? false}>
      {ids => <textarea spellCheck={false} {...rest} {...ids} className={`${css.input} ${css.area} ${className}`} />}
    </Field>
  );
}

export function Select({
  label,
  hint,
  error,
  isBare,
  options,
  ...rest
}: Around & { options: { value: string; text: string }[] } & ComponentProps<'select'>) {
  return (
    <Field label={label} hint={hint} error={error} isBare={isBare ?? false}>
      {ids => (
        <select {...rest} {...ids} className={`${css.input} ${css.select}`}>
          {options.map(o => (
            <option key={o.value} value={o.value}>
              {o.text}
            </option>
          ))}
        </select>
      )}
    </Field>
  );
}

export function Check({ children, isMixed, ...rest }: { isMixed?: boolean } & ComponentProps<'input'>) {
  return (
    <label className={css.check}>
      <input
        type="checkbox"
        {...rest}
        ref={e => {
          if (e) e.indeterminate = isMixed ?? false;
        }}
      />
      {children && <span>{children}</span>}
    </label>
  );
}

/** On or off at once, without a button to save. */
export function Switch({ children, ...rest }: ComponentProps<'input'>) {
  return (
    <label className={css.check}>
      <input type="checkbox" role="switch" {...rest} className={css.switch} />
      <span>{children}</span>
    </label>
  );
}

/** One of a few, all in view. */
export function Segments<V extends string>({
  label,
  value,
  options,
  onChange,
}: {
  label: string;
  value: V;
  options: { value: V; text: string }[];
  onChange: (value: V) => void;
}) {
  const name = useId();
  return (
    <fieldset className={css.segments}>
      <legend className="heard">{label}</legend>
      {options.map(o => (
        <label key={o.value}>
          <input type="radio" name={name} checked={o.value === value} onChange={() => onChange(o.value)} />
          <span>{o.text}</span>
        </label>
      ))}
    </fieldset>
  );
}
