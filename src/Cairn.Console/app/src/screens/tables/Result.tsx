import { useEffect, useRef, useState } from 'react';
import { TableError, type Estimate } from '../../api/tables';
import { bytes, counted } from '../../format';
import { IconDownload } from '../../icons';
import { Empty, Failure, Loading } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { Segments } from '../../parts/Field';
import { Menu } from '../../parts/Menu';
import { Note } from '../../parts/State';
import { toast } from '../../parts/toasts';
import { useValues } from '../../routes';
import { saveBlob } from '../objects/download';
import { Chart } from './Chart';
import { exportRows, type Format } from './export';
import { Rows } from './Rows';
import { axesOf, MostPoints } from './series';
import { isChange } from './statement';
import type { Answer, Run } from './useRun';
import buttons from '../../parts/Button.module.css';
import css from './Tables.module.css';

const Views = [
  { value: 'rows', text: 'Rows' },
  { value: 'both', text: 'Both' },
  { value: 'chart', text: 'Chart' },
];

interface Props {
  run: Run | null;
  /** Of the statement that was run, if it was asked for. */
  estimate: Estimate | undefined;
  /** The line of the mistake. */
  line: number | null;
  onMore: () => void;
}

export function Result({ run, estimate, line, onMore }: Props) {
  if (run === null) {
    return <Empty title="Run a query to see results.">Write a statement above, or open a table and choose “Preview rows”.</Empty>;
  }

  if (run.state === 'stopped') {
    return (
      <Empty title="The statement was stopped.">{isChange(run.sql) && 'It may already have changed rows. Check the table.'}</Empty>
    );
  }

  if (run.answer !== null) return <Answered run={run} answer={run.answer} estimate={estimate} onMore={onMore} />;
  const isMistake = run.error instanceof TableError && run.error.status < 500;
  return (
    <div className={css.failure}>
      {run.error === null ? (
        <Loading />
      ) : (
        <Failure error={isMistake ? (run.error as Error).message : run.error} title={line === null ? '' : `Line ${line}.`} />
      )}
    </div>
  );
}

function Answered({ run, answer, estimate, onMore }: Omit<Props, 'line'> & { run: Run; answer: Answer }) {
  const { columns, rows, cursor } = answer;
  const [values, change] = useValues();
  const canDraw = rows.length > 0 && axesOf(columns).measures.length > 0;
  const view = canDraw ? (Views.find(v => v.value === values.get('view'))?.value ?? 'both') : 'rows';
  const mayRead = run.error === null;
  useEffect(() => {
    if (view !== 'rows' && mayRead && rows.length < MostPoints) onMore();
  }, [view, mayRead, rows, onMore]);

  const read = answer.isCached
    ? ', from the cache'
    : estimate && estimate.size_bytes > 0 && run.state !== 'running'
      ? `, read at most ${bytes(estimate.size_bytes)}${estimate.files > 0 ? ` in ${counted(estimate.files, 'file')}` : ''}`
      : '';
  return (
    <>
      <div className={css.bar}>
        <div role="status" className={css.said}>
          <h2>{`${cursor ? 'More than ' : ''}${counted(rows.length, 'row')}`}</h2>
          <span className="note">{run.state === 'running' ? 'from the previous statement' : `${answer.seconds.toFixed(2)} s${read}`}</span>
        </div>
        {canDraw && (
          <Segments label="Show" value={view} options={Views} onChange={v => change({ view: v === 'both' ? null : v }, { replace: true })} />
        )}
        {!isChange(answer.sql) && <Download sql={answer.sql} />}
      </div>
      {answer.warnings.length > 0 && (
        <div role="alert" className={css.warnings}>
          {answer.warnings.map(warning => (
            <Note key={warning} state="warn">
              {warning}
            </Note>
          ))}
        </div>
      )}
      {!mayRead && (
        <div className={css.failure}>
          <Failure title="Could not load more rows." error={run.error} retry={onMore} />
        </div>
      )}
      {/* The time tells one run from the next, which begins at the top again. */}
      <div key={answer.seconds} className={css.views}>
        {view !== 'chart' && <Rows answer={answer} onMore={mayRead ? onMore : null} />}
        {view !== 'rows' && <Chart columns={columns} rows={rows} hasMore={cursor !== ''} />}
      </div>
    </>
  );
}

/** Runs the statement again, for its whole result. */
function Download({ sql }: { sql: string }) {
  const [isBusy, setBusy] = useState(false);
  const request = useRef(new AbortController());
  useEffect(() => () => request.current.abort(), []);
  const save = async (format: Format) => {
    const { signal } = (request.current = new AbortController());
    setBusy(true);
    try {
      saveBlob(await exportRows(sql, format, signal), `rows.${format}`);
    } catch (e) {
      if (!signal.aborted) toast(`The download failed: ${(e as Error).message}`, { isBad: true });
    }

    setBusy(false);
  };

  return isBusy ? (
    <Button onClick={() => request.current.abort()}>Cancel download</Button>
  ) : (
    <Menu
      label="Download"
      className={buttons.button!}
      items={[
        { text: 'All rows as CSV', onDo: () => void save('csv') },
        { text: 'All rows as JSON', onDo: () => void save('json') },
        { text: 'All rows as Parquet', onDo: () => void save('parquet') },
      ]}>
      <IconDownload size={18} />
      <span className={css.wide}>Download</span>
    </Menu>
  );
}
