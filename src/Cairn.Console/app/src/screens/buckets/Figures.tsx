import { useQueryClient } from '@tanstack/react-query';
import { admin } from '../../api/admin';
import type { BucketReport } from '../../api/types';
import { bytes, count, percent } from '../../format';
import { Failure } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { Note } from '../../parts/State';
import { useSaving } from '../../parts/useSaving';
import css from './Buckets.module.css';

/** The cells for size, share, objects and 30 days. */
export function Figures({ report, total }: { report: BucketReport | undefined; total: number | null }) {
  const usage = report?.usage;
  const growth = report?.growth;
  return (
    <>
      <div role="gridcell" className={css.figure}>
        {usage ? bytes(usage.size) : report && 'unknown'}
      </div>
      <div role="gridcell" className={css.share}>
        {usage && total !== null && total > 0 && (
          <>
            <span className={css.bar}>
              <span style={{ width: `${(100 * usage.size) / total}%` }} />
            </span>
            {percent(usage.size / total)}
          </>
        )}
      </div>
      <div role="gridcell" className={css.figure}>
        {usage && count(usage.objects)}
      </div>
      <div role="gridcell" className={css.growth}>
        {growth !== undefined && <Growth sizes={report!.sizes} growth={growth} />}
      </div>
    </>
  );
}

export function Growth({ sizes, growth }: { sizes: number[]; growth: number }) {
  const [low, high] = [Math.min(...sizes), Math.max(...sizes)];
  const y = (size: number) => (high === low ? 9 : 17 - (16 * (size - low)) / (high - low));
  return (
    <span className={css.trend}>
      <svg width={56} height={18} aria-hidden>
        <polyline points={sizes.map((size, i) => `${1 + (54 * i) / (sizes.length - 1)},${y(size)}`).join(' ')} />
      </svg>
      {growth === 0 ? 'no change' : `${growth > 0 ? '+' : '−'}${bytes(Math.abs(growth))}`}
    </span>
  );
}

/** Keeping figures ends the way back to older releases, so a look at the page does not begin it. */
export function KeepFigures() {
  const client = useQueryClient();
  const { isBusy, error, save } = useSaving();
  const keep = async () => {
    await admin.keepUsage();
    await client.invalidateQueries({ queryKey: ['buckets'] });
  };

  return (
    <div className={css.keep}>
      <Note
        state="off"
        action={
          <Button isBusy={isBusy} onClick={() => void save(keep, 'Usage tracking is enabled.')}>
            Enable usage tracking
          </Button>
        }>
        Enable usage tracking to see growth and the size of large buckets. Afterward, you cannot downgrade to a release
        without this feature.
      </Note>
      {error !== null && <Failure error={error} />}
    </div>
  );
}
