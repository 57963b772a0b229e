import { Link } from '../../parts/Button';
import { Mark, Progress } from '../../parts/State';
import type { Going } from '../../store/work';
import css from './GoingOn.module.css';

/** What the nodes do now, a line each. */
export function GoingOn({ items }: { items: Going[] }) {
  return (
    <ul className={css.list}>
      {items.map(g => (
        <li key={g.id}>
          <span className={css.title}>
            <Mark state={g.state} />
            <Link to={g.to} className="name-long">
              {g.title}
            </Link>
          </span>
          <span>{g.progress !== null && <Progress value={g.progress} label={g.title} state={g.state} />}</span>
          <span className="second name-long">{g.detail}</span>
          <span className="number">{g.end}</span>
        </li>
      ))}
      {items.length === 0 && (
        <li>
          <span className={css.title}>
            <Mark state="ok" />
            No healing or rebalancing in progress
          </span>
        </li>
      )}
    </ul>
  );
}
