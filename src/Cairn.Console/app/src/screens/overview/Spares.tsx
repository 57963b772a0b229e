import type { Verdict } from '../../api/types';
import css from './Spares.module.css';

const MostShown = 16;

/** How many drives may still fail, as stones: there, being healed, gone. */
export function Spares({ verdict }: { verdict: Verdict }) {
  const all = Math.min(MostShown, Math.max(verdict.parityShards, verdict.spareShards));
  const spare = Math.max(0, verdict.spareShards);
  if (all === 0) return null;
  const isHealing = verdict.advice.some(advice => advice.code === 'healing');
  const words =
    spare === 0
      ? 'No redundancy left: another drive failure cannot be tolerated'
      : `${spare} of ${all} redundant shards are available for the least protected data`;
  return (
    <div className={css.spares}>
      <span className={css.row} aria-hidden>
        {Array.from({ length: all }, (_, i) => (
          <i key={i} className={i < spare ? css.there : isHealing ? css.healing : css.gone} />
        ))}
      </span>
      <span>{words}</span>
    </div>
  );
}
