import { useImperativeHandle, useMemo, useState, type Ref } from 'react';
import { Link } from '../../parts/Button';
import { usePrefixUsage } from '../../store/usage';
import { addressOf, type Question } from './listing';
import { before, stopsOf } from './outline';
import css from './Objects.module.css';

/** Takes the key in view. Scrolling then draws the rail anew, and not the screen. */
export type RailHandle = (key: string) => void;

/** Shows where in a long folder one is, and jumps to other places without reading what lies between. */
export function Rail({ question, handle }: { question: Question; handle: Ref<RailHandle> }) {
  const { bucket, prefix } = question;
  const outline = usePrefixUsage(bucket, prefix).data?.outline;
  const stops = useMemo(() => stopsOf(prefix, outline?.map(place => place.key) ?? []), [prefix, outline]);
  const [inView, setInView] = useState('');
  useImperativeHandle(handle, () => setInView, []);
  if (stops.length === 0) return null;

  const here = stops.filter(stop => prefix + before(stop) <= inView).at(-1);
  return (
    <nav aria-label="Jump to a position in this folder" className={css.rail}>
      {stops.map(stop => (
        <Link
          key={stop.name}
          to={addressOf({ ...question, after: before(stop) })}
          className="name"
          title={stop.name}
          aria-current={stop === here ? 'location' : undefined}>
          {stop.label}
        </Link>
      ))}
    </nav>
  );
}
