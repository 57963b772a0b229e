import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useEffect, useMemo, useRef, useState } from 'react';
import { tables as api, TableError, type Estimate, type Table } from '../../api/tables';
import { bytes, counted } from '../../format';
import { useKeys } from '../../frame/keys';
import { IconBookmark, IconHistory, IconPlayerPlay, IconPlayerStop } from '../../icons';
import { Button } from '../../parts/Button';
import { Ask } from '../../parts/Dialog';
import { Menu } from '../../parts/Menu';
import { useValues } from '../../routes';
import { Editor, type EditorHandle } from './Editor';
import { KafkaSources } from './KafkaSources';
import { takeLaunched } from './launch';
import { Moment } from './Moment';
import { NoTables } from './NoTables';
import { Result } from './Result';
import { Schema } from './Schema';
import { firstRowsOf, isChange, isEmpty, mentionsOf, placeOf, verbOf, withMoment } from './statement';
import { useImport } from './useImport';
import { useKept } from './useKept';
import { useRun } from './useRun';
import buttons from '../../parts/Button.module.css';
import css from './Tables.module.css';

/** In milliseconds: how long nobody types before the address and the estimate follow. */
const Pause = 400;
/** Servers refuse an address of more than 8 kB. */
const LongestInAddress = 6000;

/** The statement in the editor, and the same once typing pauses. An address fills the editor and never runs anything. */
function useStatement(): [string, (sql: string) => void, string] {
  const [values, change] = useValues();
  const inAddress = (values.get('query') ?? '').replace(/\r\n?/g, '\n');
  const [sql, setSql] = useState(inAddress);
  const [settled, settle] = useState(sql);
  const written = useRef(inAddress);
  useEffect(() => {
    if (inAddress !== written.current) setSql((written.current = inAddress));
  }, [inAddress]);
  useEffect(() => {
    const timer = setTimeout(() => {
      settle(sql);
      written.current = String(new URLSearchParams({ sql })).length > LongestInAddress ? '' : sql;
      change({ query: written.current || null }, { replace: true });
    }, Pause);
    return () => clearTimeout(timer);
  }, [sql]);
  return [sql, setSql, settled];
}

export function Workbench({ tables }: { tables: Table[] }) {
  const client = useQueryClient();
  const [sql, setSql, settled] = useStatement();
  const [, change] = useValues();
  const { run, begin, more, stop } = useRun();
  const [isAsking, ask] = useState(false);
  const editor = useRef<EditorHandle>(null);
  const recent = useKept('sessionStorage', 12);
  const saved = useKept('localStorage', Infinity);
  const { data } = useQuery({
    queryKey: ['estimate', settled],
    enabled: !isEmpty(settled),
    queryFn: ({ signal }) => api.estimate(settled, signal),
  });
  const estimate = settled === sql ? data : undefined;
  const mentions = mentionsOf(sql, tables.map(t => t.name));
  const whole = tables.filter(t => mentions.some(m => m.table === t.name)).reduce((sum, t) => sum + t.stats.size_bytes, 0);
  const place = useMemo(() => (run?.error instanceof TableError ? placeOf(run.sql, run.error.message, run.error.position) : null), [run]);

  const isRunning = run?.state === 'running';
  const start = (text: string) => {
    recent.add(text);
    void begin(text).then(() => client.invalidateQueries({ queryKey: ['tables'] }));
  };
  const show = (table: string) => {
    setSql(firstRowsOf(table));
    start(firstRowsOf(table));
  };
  const showRows = (text: string) => {
    change({ view: 'rows' }, { replace: true });
    setSql(text);
    start(text);
  };
  const fileImport = useImport(tables, table => showRows(firstRowsOf(table)));
  useEffect(() => {
    // The timer skips the trial mount of React's strict mode, whose cleanup would cancel the statement.
    const timer = setTimeout(() => takeLaunched() === sql && start(sql));
    return () => clearTimeout(timer);
  }, []);
  const onRun = () => {
    if (isRunning || fileImport.isOpen || isEmpty(sql)) return;
    if (isChange(sql)) ask(true);
    else start(sql);
  };
  useKeys({ 'ctrl enter': onRun });

  const isUpdate = /^(update|delete|truncate)$/.test(verbOf(sql));
  const deed = isUpdate ? 'Modify rows' : `Run ${verbOf(sql).toUpperCase()}`;
  const isSaved = saved.all.includes(sql);
  const kept = [...new Set([...saved.all, ...recent.all])];
  return (
    <div className={css.screen} {...fileImport.handlers}>
      <Schema
        tables={tables}
        inUse={mentions[0]?.table}
        action={
          <>
            {fileImport.button}
            <KafkaSources onQuery={showRows} />
          </>
        }
        onInsert={text => editor.current!.insert(text)}
        onShow={show}
      />
      <div className={css.work}>
        <div className={css.bar}>
          <Button
            kind={isRunning ? 'plain' : 'main'}
            icon={isRunning ? <IconPlayerStop size={18} /> : <IconPlayerPlay size={18} />}
            disabled={!isRunning && isEmpty(sql)}
            onClick={isRunning ? stop : onRun}>
            {isRunning ? 'Stop' : 'Run'}
          </Button>
          <kbd className={css.wide}>Ctrl Enter</kbd>
          <span className={css.estimate}>
            {estimate && (estimate.size_bytes > 0 || whole > 0) &&
              `Scans up to ${bytes(estimate.size_bytes)}${whole > estimate.size_bytes ? ` of ${bytes(whole)}` : ''}`}
          </span>
          <div className={css.moment}>
            <Moment mention={isChange(sql) ? undefined : mentions[0]} onChange={id => setSql(withMoment(sql, mentions[0]!.table, id))} />
          </div>
          {kept.length > 0 && (
            <Menu
              label="History"
              className={buttons.button!}
              items={kept.map(text => ({
                text: <span className="name mono">{text}</span>,
                icon: saved.all.includes(text) ? <IconBookmark size={16} aria-label="Saved" /> : <IconHistory size={16} />,
                onDo: () => setSql(text),
              }))}>
              <IconHistory size={18} />
              <span className={css.wide}>History</span>
            </Menu>
          )}
          <Button
            title="Saved statements are kept in this browser"
            disabled={isEmpty(sql)}
            onClick={() => (isSaved ? saved.remove : saved.add)(sql)}>
            {isSaved ? 'Unsave' : 'Save'}
          </Button>
        </div>
        <Editor text={sql} tables={tables} mistake={run?.sql === sql ? place : null} onChange={setSql} handle={editor} />
        {run === null && tables.length === 0 ? (
          <NoTables />
        ) : (
          <Result
            run={run}
            estimate={client.getQueryData<Estimate>(['estimate', run?.sql])}
            line={place && run!.sql.slice(0, place.from).split('\n').length}
            onMore={more}
          />
        )}
      </div>
      {fileImport.overlay}
      {isAsking && (
        <Ask title={`${deed}?`} deed={deed} stay="Cancel" onDo={async () => start(sql)} onClose={() => ask(false)}>
          {isUpdate && `This statement updates or deletes ${estimate ? `up to ${counted(estimate.rows, 'row')}` : 'rows'}. `}
          The change takes effect immediately for all users.
        </Ask>
      )}
    </div>
  );
}
