import type { Other, Site } from '../../api/sites';
import { delayText, standing } from './verdict';
import css from './Sites.module.css';

const Width = 520;
const MostDrawn = 5;

function Stones({ x, y, site, isOwn }: { x: number; y: number; site: Site; isOwn?: boolean }) {
  const name = site.node_id.length > 14 ? `${site.node_id.slice(0, 13)}…` : site.node_id;
  return (
    <g transform={`translate(${x} ${y})`} className={isOwn ? css.own : css.other}>
      {[13, 23, 32, 40].map((radius, i) => (
        <ellipse key={radius} cy={i * 15 - 22} rx={radius} ry={6 + i} />
      ))}
      <text x={isOwn ? 52 : 0} y={isOwn ? -4 : 52} textAnchor={isOwn ? 'start' : 'middle'} className={css.name}>
        {name}
      </text>
      <text x={isOwn ? 52 : 0} y={isOwn ? 14 : 70} textAnchor={isOwn ? 'start' : 'middle'}>
        {isOwn ? 'this site' : site.region}
      </text>
    </g>
  );
}

/** This site above the others, with an arrow to each that shows its current lag. The table beside it has all sites. */
export function SiteMap({ own, others }: { own: Site; others: Other[] }) {
  const drawn = others.toSorted((a, b) => b.behind_ms - a.behind_ms).slice(0, MostDrawn);
  return (
    <svg viewBox={`0 0 ${Width} 300`} className={css.map} role="img" aria-label="Replication lag from this site to each other site">
      <Stones x={Width / 2} y={40} site={own} isOwn />
      {others
        .filter(site => drawn.includes(site))
        .map((site, i) => {
          const x = (Width * (i + 0.5)) / drawn.length;
          const start = Width / 2 + (x - Width / 2) * 0.15;
          const angle = (Math.atan2(92, x - start) * 180) / Math.PI;
          const { state } = standing(site);
          return (
            <g key={site.id}>
              <g className={css.arrow} data-state={state}>
                <path d={`M${start} 86L${x} 178`} />
                <path d="M-9 -5L0 0L-9 5" transform={`translate(${x} 178) rotate(${angle})`} />
                <text x={(start + x) / 2 + (x < Width / 2 ? -14 : 14)} y={128} textAnchor={x < Width / 2 ? 'end' : 'start'}>
                  {state === 'bad' ? 'offline' : delayText(site.behind_ms)}
                </text>
              </g>
              <Stones x={x} y={220} site={site} />
            </g>
          );
        })}
    </svg>
  );
}
