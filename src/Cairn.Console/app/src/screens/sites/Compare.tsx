import { useQuery } from '@tanstack/react-query';
import { s3 } from '../../api/s3';
import { sites, type Conflict, type Write } from '../../api/sites';
import { bytes, utc } from '../../format';
import { Loaded } from '../../parts/Answers';
import { Dialog } from '../../parts/Dialog';
import { MostBytes, readLines } from './beginning';
import css from './Sites.module.css';

/** The current object and the kept write side by side. */
export function Compare({ conflict, onClose }: { conflict: Conflict; onClose: () => void }) {
  const { bucket, key, current, kept } = conflict;
  const both = useQuery({
    queryKey: ['sites', 'compare', kept.id, current?.id],
    queryFn: ({ signal }) =>
      Promise.all([
        current === null ? null : s3('GET', bucket, key, { versionId: 'null' }, { signal }).then(readLines),
        sites.content(conflict, signal).then(readLines),
      ]),
    retry: false,
    gcTime: 0,
  });

  return (
    <Dialog title={`${bucket}/${key}`} onClose={onClose} isWide>
      <Loaded query={both} rows={3}>
        {([ofCurrent, ofKept]) => (
          <div className={css.sides}>
            <Side title="Current version" write={current} lines={ofCurrent} others={ofKept} />
            <Side title="Other version" write={kept} lines={ofKept} others={ofCurrent} />
          </div>
        )}
      </Loaded>
      <p className="note">Lines that appear on only one side are highlighted. At most the first {bytes(MostBytes)} are shown.</p>
    </Dialog>
  );
}

function Side({ title, write, lines, others }: { title: string; write: Write | null; lines: string[] | null; others: string[] | null }) {
  const shared = new Set(others ?? lines);
  return (
    <section aria-label={title}>
      <h3>{title}</h3>
      <p className="note">{write === null ? 'The object was deleted.' : `${write.site}, ${utc(write.time)}, ${bytes(write.size)}`}</p>
      {lines === null ? (
        write !== null && <p>This content is not text.</p>
      ) : (
        <pre tabIndex={0}>{lines.map((line, i) => (shared.has(line) ? `${line}\n` : <mark key={i}>{`${line}\n`}</mark>))}</pre>
      )}
    </section>
  );
}
