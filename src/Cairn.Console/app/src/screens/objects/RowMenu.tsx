import { useImperativeHandle, useRef, useState, type Ref } from 'react';
import { IconDownload, IconShare3, IconTable, IconTrash } from '../../icons';
import { launch } from '../tables/launch';
import type { Row } from './listing';
import { download } from './download';
import { statementFor } from './query';
import css from '../../parts/Menu.module.css';

export interface MenuHandle {
  open(row: Row, button: HTMLElement): void;
}

/** One menu for all rows: a list that is scrolled fast has no time to make one for each. */
export function RowMenu({
  handle,
  bucket,
  onShare,
  onDelete,
}: {
  handle: Ref<MenuHandle>;
  bucket: string;
  onShare: (key: string) => void;
  /** Null: the user may not. */
  onDelete: ((row: Row) => void) | null;
}) {
  const [row, setRow] = useState<Row | null>(null);
  const list = useRef<HTMLDivElement>(null);
  useImperativeHandle(
    handle,
    () => ({
      open(next, button) {
        setRow(next);
        const { right, bottom, top } = button.getBoundingClientRect();
        const { style } = list.current!;
        const isBelow = bottom + 190 < innerHeight;
        style.right = `${Math.max(8, document.documentElement.clientWidth - right)}px`;
        style.top = isBelow ? `${bottom}px` : 'auto';
        style.bottom = isBelow ? 'auto' : `${innerHeight - top}px`;
      },
    }),
    [],
  );

  const statement = row && statementFor(bucket, row.key);
  const item = (deed: (row: Row) => void) => () => {
    list.current!.hidePopover();
    deed(row!);
  };
  return (
    <div
      ref={list}
      id="row-menu"
      popover="auto"
      role="menu"
      className={css.menu}
      onToggle={e => {
        if (e.newState === 'open') list.current!.querySelector('button')?.focus();
      }}
      onKeyDown={e => {
        if (e.key !== 'ArrowDown' && e.key !== 'ArrowUp') return;
        e.preventDefault();
        const all = [...list.current!.querySelectorAll('button')];
        all[
          (all.indexOf(document.activeElement as HTMLButtonElement) + (e.key === 'ArrowDown' ? 1 : -1) + all.length) % all.length
        ]?.focus();
      }}>
      {row !== null && !row.isFolder && !row.isDeleted && (
        <>
          <button type="button" role="menuitem" onClick={item(r => download(bucket, r.key))}>
            <IconDownload size={18} />
            Download
          </button>
          {statement !== null && (
            <button type="button" role="menuitem" onClick={item(() => launch(statement))}>
              <IconTable size={18} />
              Query
            </button>
          )}
          <button type="button" role="menuitem" onClick={item(r => onShare(r.key))}>
            <IconShare3 size={18} />
            Share
          </button>
        </>
      )}
      {row !== null && !row.isDeleted && onDelete && (
        <button type="button" role="menuitem" className={css.danger} onClick={item(onDelete)}>
          <IconTrash size={18} />
          Delete
        </button>
      )}
      {row?.isFolder && !onDelete && <p className="note">Deleting requires the permission s3:DeleteObject.</p>}
      {row?.isDeleted && <p className="note">Open the object to restore a version.</p>}
    </div>
  );
}
