import { Fragment } from 'react';
import { IconBan, IconCheck } from './icons';
import type { Sentence } from './sentences';
import css from './Access.module.css';

/** `onPoint` tells whose lines to mark; null: none. */
export function Sentences({ sentences, onPoint }: { sentences: Sentence[]; onPoint?: (index: number | null) => void }) {
  return (
    <ol className={css.sentences}>
      {sentences.map((s, i) => (
        <li key={i} onMouseEnter={() => onPoint?.(i)} onMouseLeave={() => onPoint?.(null)}>
          <span className={s.isAllowed ? css.may : css.never}>
            {s.isAllowed ? <IconCheck size={16} /> : <IconBan size={16} />}
          </span>
          <p className="name-long">
            {s.verbs.map(verbs => (
              <Fragment key={verbs}>
                May {s.isAllowed ? '' : 'never '}
                <strong>{verbs}</strong> {s.what}
                {s.only && <span className="second">, {s.only}</span>}.{' '}
              </Fragment>
            ))}
          </p>
          <span className="note">{i + 1}</span>
        </li>
      ))}
    </ol>
  );
}
