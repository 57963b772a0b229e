import { useCallback, useMemo, useState, type CSSProperties } from 'react';
import { Facts } from '../../parts/Panel';
import { Dialog } from '../../parts/Dialog';
import { VirtualGrid } from '../../parts/VirtualGrid';
import { count } from '../../format';
import { isNumber, writerOf } from './rows';
import type { Answer } from './useRun';
import css from './Tables.module.css';

/** Rows that are read before somebody reaches them. */
const Ahead = 100;
/** Characters of a value in the list; the opened row has all. */
const Longest = 48;

export function Rows({ answer, onMore }: { answer: Answer; onMore: (() => void) | null }) {
  const { columns, rows } = answer;
  const [active, setActive] = useState(-1);
  const [opened, open] = useState(-1);
  const looks = useMemo(
    () =>
      columns.map((column, i) => {
        const values = rows.map(r => r[i] ?? null);
        const write = writerOf(column, values);
        const letters = values.slice(0, 500).reduce((most, v) => Math.max(most, write(v ?? 'null').length), column.name.length);
        return { write, width: 28 + 8.6 * Math.min(Longest, letters), className: `name ${isNumber(column) ? 'number' : ''}` };
      }),
    [columns, rows],
  );
  const row = useCallback(
    (index: number) =>
      looks.map(({ write, width, className }, i) => {
        const text = rows[index]![i] ?? null;
        return (
          <div key={i} role="gridcell" className={className} style={{ width }}>
            {text === null ? <i className="note">null</i> : write(text.slice(0, 4 * Longest))}
          </div>
        );
      }),
    [looks, rows],
  );
  const onView = useCallback((_: number, last: number) => void (last + Ahead >= rows.length && onMore?.()), [rows, onMore]);

  return (
    <div className={css.rows} style={{ '--width': `${looks.reduce((sum, c) => sum + c.width, 0)}px` } as CSSProperties}>
      <VirtualGrid
        label="Rows"
        rowCount={rows.length}
        rowHeight={36}
        row={row}
        active={active}
        onActive={setActive}
        onOpen={open}
        onView={onView}
        head={looks.map(({ width, className }, i) => (
          <div key={i} role="columnheader" className={className} style={{ width }} title={columns[i]!.type}>
            {columns[i]!.name}
          </div>
        ))}
      />
      {rows[opened] && (
        <Dialog title={`Row ${count(opened + 1)}`} isWide onClose={() => open(-1)}>
          <Facts
            items={columns.map((c, i) => [
              <span className="name-long">{c.name}</span>,
              <span className="name-long">{rows[opened]![i] ?? <i className="note">null</i>}</span>,
            ])}
          />
        </Dialog>
      )}
    </div>
  );
}
