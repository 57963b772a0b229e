import type { Rule, Subject } from './rules';
import css from './Settings.module.css';

interface Lane {
  name: string;
  subject: Subject;
  /** Null: it is kept for good. */
  days: number | null;
}

const Words: Record<Subject, string> = { objects: 'kept', versions: 'kept, can be restored', uploads: '' };

/** More lanes would be no drawing any more; the table below has all rules. */
const Most = 8;

export function lanesOf(rules: Rule[], hasVersions: boolean): Lane[] {
  const ends = rules.filter(r => r.isOn).flatMap(r => r.ends.map(e => ({ ...e, prefix: r.prefix })));
  const first = (subject: Subject) =>
    ends
      .filter(e => e.subject === subject && e.prefix === '')
      .reduce<number | null>((n, e) => (n === null ? e.days : Math.min(n, e.days)), null);
  const lanes: Lane[] = [{ name: 'Current', subject: 'objects', days: first('objects') }];
  if (hasVersions) lanes.push({ name: 'Old versions', subject: 'versions', days: first('versions') });
  for (const e of ends) {
    if (e.prefix !== '')
      lanes.push({
        name: e.subject === 'objects' ? e.prefix : `${e.prefix}, ${e.subject === 'versions' ? 'old' : 'incomplete'}`,
        subject: e.subject,
        days: e.days,
      });
  }

  if (first('uploads') !== null) lanes.push({ name: 'Partial uploads', subject: 'uploads', days: first('uploads') });
  return lanes.slice(0, Most);
}

/** What becomes of objects over time: one bar for each kind, and where it ends. */
export function RulesInTime({ rules, hasVersions }: { rules: Rule[]; hasVersions: boolean }) {
  const lanes = lanesOf(rules, hasVersions);
  const days = [...new Set(lanes.flatMap(l => l.days ?? []))].sort((a, b) => a - b);
  const end = Math.max(30, (days.at(-1) ?? 0) * 2);
  const at = (n: number) => `${(n / end) * 100}%`;
  // Figures that would stand on each other are left out.
  const ticks = days.filter((d, i) => i === 0 || (d - days[i - 1]!) / end > 0.05);
  return (
    <figure className={css.time}>
      <figcaption className="heard">
        {lanes.map(l => `${l.name}: ${l.days === null ? 'kept' : `deleted after ${l.days} days`}`).join('. ')}
      </figcaption>
      <div aria-hidden>
        {lanes.map((l, i) => (
          <div key={i} className={css.lane}>
            <span className="name">{l.name}</span>
            <div>
              <div data-subject={l.subject} className={css.kept} style={{ width: l.days === null ? '100%' : at(l.days) }}>
                {l.days === null || l.days / end > 0.12 ? Words[l.subject] : ''}
              </div>
              {l.days !== null && <div className={css.removed}>deleted</div>}
            </div>
          </div>
        ))}
        <div className={css.lane}>
          <span />
          <div className={css.ticks}>
            <span>0</span>
            {ticks.map(d => (
              <span key={d} style={{ left: at(d) }}>
                {d}
              </span>
            ))}
            <span className={css.end}>{end} days</span>
          </div>
        </div>
      </div>
    </figure>
  );
}
