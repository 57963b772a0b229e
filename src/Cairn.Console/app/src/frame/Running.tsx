import { useId } from 'react';
import { IconX } from '../icons';
import { IconButton, Link } from '../parts/Button';
import { Mark, Progress } from '../parts/State';
import { useCluster, useLayout } from '../store/queries';
import { goingOn } from '../store/work';
import { useLocalWork } from './running';
import css from './Running.module.css';

/** The button "3 running" and what stands behind it: work of the nodes, and uploads of this browser. */
export function Running() {
  const id = useId();
  const nodes = goingOn(useCluster().data, useLayout().data).filter(g => g.state === 'work');
  const here = useLocalWork();
  const sum = nodes.length + here.length;
  if (sum === 0) return null;
  return (
    <>
      <button type="button" popoverTarget={id} className={css.button} aria-label={`${sum} running`}>
        <span className={css.ring} aria-hidden />
        {sum}{' '}
        <span className={css.word}>running</span>
      </button>
      <div id={id} popover="auto" className={css.list}>
        <h2>Running tasks</h2>
        <ul>
          {here.map(w => (
            <li key={w.id}>
              <Mark state="work" />
              <div>
                {w.to === undefined ? (
                  <b className="name-long">{w.title}</b>
                ) : (
                  <Link to={w.to} className="name-long">
                    {w.title}
                  </Link>
                )}
                <Progress value={w.progress} label={w.title} />
                <span className="note">{w.detail}</span>
              </div>
              {w.stop && (
                <IconButton label={`Stop: ${w.title}`} onClick={w.stop}>
                  <IconX size={16} />
                </IconButton>
              )}
            </li>
          ))}
          {nodes.map(g => (
            <li key={g.id}>
              <Mark state="work" />
              <div>
                <Link to={g.to} className="name-long">
                  {g.title}
                </Link>
                <Progress value={g.progress} label={g.title} />
                <span className="note">{[g.detail, g.end].filter(Boolean).join(', ')}</span>
              </div>
            </li>
          ))}
        </ul>
      </div>
    </>
  );
}
