import { useState, type ReactNode } from 'react';
import type { OfNodes } from '../../api/diagnostics';
import { utc } from '../../format';
import { Failure, Loading } from '../../parts/Answers';
import { Missing } from '../../parts/Missing';
import { VirtualGrid } from '../../parts/VirtualGrid';
import { useMedia, useValues } from '../../routes';
import css from './Live.module.css';

export interface Column<Row> {
  title: string;
  className: string | undefined;
  cell: (row: Row) => ReactNode;
}

const seconds = { hour: '2-digit', minute: '2-digit', second: '2-digit' } as const;
const exact = new Intl.DateTimeFormat('en-GB', { ...seconds, fractionalSecondDigits: 3 });
const dated = new Intl.DateTimeFormat('en-GB', { ...seconds, day: '2-digit', month: 'short' });

/** Lists that go back in time show the day; the others show milliseconds. */
export const timeColumn = (hasDay: boolean): Column<{ time: string }> => ({
  title: 'Time',
  className: hasDay ? css.day : css.time,
  cell: ({ time }) => (
    <time className="mono second" title={utc(time)}>
      {(hasDay ? dated : exact).format(new Date(time))}
    </time>
  ),
});

interface Props<Row> {
  label: string;
  rows: Row[] | undefined;
  columns: Column<Row>[];
  idOf: (row: Row) => string;
  source: { value: OfNodes | undefined; error: unknown; retry: () => void };
  notes?: ReactNode;
  empty: ReactNode;
  details: (row: Row, close: () => void) => ReactNode;
  /** The reader has turned to a row, so the list should stand still. */
  onRead?: () => void;
}

/** Entries, the newest first, with the open one at the right. */
export function List<Row>({ label, rows, columns, idOf, source, notes, empty, details, onRead }: Props<Row>) {
  const [values, change] = useValues();
  const [active, setActive] = useState<string | null>(null);
  const rowHeight = useMedia('(pointer: coarse)') ? 44 : 34;
  const open = rows?.find(row => idOf(row) === values.get('open'));
  const close = () => change({ open: null }, { replace: true });
  return (
    <>
      <div className={css.notes}>
        {Boolean(source.error) && <Failure error={source.error} title="This list is not up to date." retry={source.retry} />}
        {source.value && <Missing nodes={source.value.missing} asOf={source.value.asOf} />}
        {notes}
      </div>
      {rows === undefined ? (
        !source.error && <Loading rows={8} />
      ) : rows.length === 0 ? (
        empty
      ) : (
        <div className={css.split}>
          <div className={css.list} onPointerDown={onRead} onWheel={onRead}>
            <VirtualGrid
              label={label}
              rowCount={rows.length}
              rowHeight={rowHeight}
              head={columns.map(c => (
                <div key={c.title} role="columnheader" className={c.className}>
                  {c.title}
                </div>
              ))}
              row={i =>
                columns.map(c => (
                  <div key={c.title} role="gridcell" className={`name ${c.className}`}>
                    {c.cell(rows[i]!)}
                  </div>
                ))
              }
              active={rows.findIndex(row => idOf(row) === active)}
              onActive={i => {
                onRead?.();
                setActive(idOf(rows[i]!));
              }}
              isSelected={i => rows[i] === open}
              onOpen={i => change({ open: idOf(rows[i]!) }, { replace: true })}
              onKey={e => e.key === 'Escape' && close()}
            />
          </div>
          {open && details(open, close)}
        </div>
      )}
    </>
  );
}
