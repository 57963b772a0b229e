import { useQuery } from '@tanstack/react-query';
import { admin } from '../../api/admin';
import type { Capacity } from '../../api/types';
import { bytes, day } from '../../format';
import { Day, growthOf, type Point } from './growth';
import css from './Overview.module.css';

const [Width, Top, Bottom] = [480, 18, 140];
const DaysBack = 30;
const DaysAhead = 90;
const FarDays = 3650;

/** The used room of the last 30 days, and where it leads. */
export function Forecast({ capacity: { used, usable } }: { capacity: Capacity }) {
  const { data } = useQuery({
    queryKey: ['metrics', 'used'],
    queryFn: ({ signal }) => admin.metrics({ from: String(-DaysBack * Day), names: 'usedBytes' }, signal),
  });
  if (data === undefined) return null;
  const points = data.series['usedBytes']!.flatMap((v, i): Point[] => (v === null ? [] : [[data.times[i]!, v]]));
  const growth = growthOf(points);
  if (growth === null) return <p className="note">A forecast appears after one full day of metrics.</p>;

  const now = Date.parse(data.asOf) / 1000;
  const daysLeft = growth > 0 ? (usable - used) / growth : Infinity;
  const ahead = Math.min(DaysAhead, daysLeft);
  const dayIn = (days: number) => day(new Date((now + days * Day) * 1000));
  const x = (days: number) => (Width * (days + DaysBack)) / (DaysBack + DaysAhead);
  const y = (size: number) => Bottom - (Bottom - Top) * Math.min(1, Math.max(0, size / usable));
  const past = `M${points.map(([t, size]) => `${x((t - now) / Day)} ${y(size)}`).join('L')}L${x(0)} ${y(used)}`;
  return (
    <>
      <svg viewBox={`0 0 ${Width} ${Bottom + 18}`} className={css.forecast} aria-hidden>
        <path d={`${past}V${Bottom}H${x((points[0]![0] - now) / Day)}z`} fill="var(--accent-soft)" />
        <g fill="none">
          <path d={`M0 ${Bottom}H${Width}`} stroke="var(--line)" />
          <path d={`M0 ${Top}H${Width}`} stroke="var(--bad)" />
          <path d={`M0 ${y(0.85 * usable)}H${Width}`} stroke="var(--warn)" strokeDasharray="3 3" />
          <path d={past} stroke="var(--c1)" strokeWidth={2} />
          <path d={`M${x(0)} ${y(used)}L${x(ahead)} ${y(used + growth * ahead)}`} stroke="var(--c1)" strokeWidth={2} strokeDasharray="4 3" />
        </g>
        <text y={Top - 5} fill="var(--bad)">full at {bytes(usable)}</text>
        <text y={y(0.85 * usable) + 14} fill="var(--warn)">85 %: add drives before this point</text>
        <g fill="var(--ink-3)" transform={`translate(0 ${Bottom + 15})`}>
          <text>{dayIn(-DaysBack)}</text>
          <text x={x(0)} textAnchor="middle">today</text>
          <text x={Width} textAnchor="end">{dayIn(DaysAhead)}</text>
        </g>
      </svg>
      <p className="note">
        {growth < 1
          ? 'Usage is not growing.'
          : `Usage grows by ${bytes(growth)} per day. ` +
            `At this rate, the store will be full ${daysLeft > FarDays ? 'in more than ten years' : `on ${dayIn(daysLeft)}`}.`}
      </p>
    </>
  );
}
