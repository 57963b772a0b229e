import { bytes, counted, time, utc } from '../../format';
import { IconChevronDown, IconDots, IconFile, IconFolder, IconPhoto } from '../../icons';
import { Link } from '../../parts/Button';
import { Check } from '../../parts/Field';
import { Tag } from '../../parts/State';
import { useFolderUsage } from '../../store/usage';
import { addressOf, type Question, type Row } from './listing';
import type { Order } from './order';
import { kindOf } from './Preview';
import css from './Objects.module.css';

export function Head({
  order,
  onOrder,
  hasVersions,
  canSelectAll,
  isAll,
  isSome,
  onAll,
}: {
  order: Order | undefined;
  onOrder: (order: Order | undefined) => void;
  hasVersions: boolean;
  /** Not after a jump: everything would include what is above the list, unseen. */
  canSelectAll: boolean;
  isAll: boolean;
  isSome: boolean;
  onAll: (isOn: boolean) => void;
}) {
  const sortable = (column: 'size' | 'changed', text: string) => {
    const direction = order === column ? 'ascending' : order === `-${column}` ? 'descending' : undefined;
    return (
      <div role="columnheader" className={css[column]} aria-sort={direction}>
        <button type="button" className={css.sort} onClick={() => onOrder(direction === 'descending' ? column : `-${column}`)}>
          {text}
          {direction && <IconChevronDown size={14} />}
        </button>
      </div>
    );
  };

  return (
    <>
      <div role="columnheader" className={css.check}>
        <Check
          aria-label="Select all"
          checked={isAll}
          disabled={!canSelectAll}
          isMixed={isSome && !isAll}
          onChange={e => onAll(e.target.checked)}
        />
      </div>
      <div role="columnheader" className={css.name}>
        <button type="button" className={css.sort} onClick={() => onOrder(undefined)}>
          Name
        </button>
      </div>
      {sortable('size', 'Size')}
      {sortable('changed', 'Last modified')}
      {hasVersions && (
        <div role="columnheader" className={css.versions}>
          Versions
        </div>
      )}
      <div role="columnheader" className={css.more}>
        <span className="heard">Actions</span>
      </div>
    </>
  );
}

export function ObjectRow({
  row,
  question,
  isPhone,
  isSelected,
  onSelect,
  onMenu,
}: {
  /** Undefined: it is still being read. */
  row: Row | undefined;
  question: Question;
  isPhone: boolean;
  isSelected: boolean;
  onSelect: (isOn: boolean, isRange: boolean) => void;
  onMenu: (button: HTMLButtonElement) => void;
}) {
  if (row === undefined)
    return (
      <div role="gridcell" className={css.coming}>
        Loading more
      </div>
    );
  const name = row.key.slice(question.prefix.length);
  const to = row.isFolder ? addressOf({ ...question, prefix: row.key, begins: '', after: '' }) : addressOf(question, row.key);
  return (
    <>
      <div role="gridcell" className={css.check}>
        <Check
          aria-label={`Select ${name}`}
          tabIndex={-1}
          checked={isSelected}
          onChange={e => onSelect(e.target.checked, (e.nativeEvent as MouseEvent).shiftKey)}
        />
      </div>
      <div role="gridcell" className={css.name}>
        {row.isFolder ? (
          <IconFolder size={18} stroke={1.6} />
        ) : kindOf(name) === 'image' ? (
          <IconPhoto size={18} stroke={1.5} />
        ) : (
          <IconFile size={18} stroke={1.5} />
        )}
        <div>
          <Link to={to} tabIndex={-1} className={`name ${row.isDeleted ? css.deleted : ''}`} title={name}>
            {name}
          </Link>
          {isPhone && !row.isFolder && (
            <span className="note">
              {bytes(row.size)}, {time(row.changed)}
            </span>
          )}
        </div>
        {row.isDeleted && <Tag state="bad">deleted</Tag>}
      </div>
      {!isPhone && (
        <div role="gridcell" className={css.size}>
          {row.isFolder ? <FolderSize bucket={question.bucket} prefix={row.key} /> : row.isDeleted ? '' : bytes(row.size)}
        </div>
      )}
      {!isPhone && (
        <div role="gridcell" className={css.changed} title={utc(row.changed)}>
          {time(row.changed)}
        </div>
      )}
      {!isPhone && question.hasDeleted && (
        <div role="gridcell" className={css.versions}>
          {row.versions}
        </div>
      )}
      <div role="gridcell" className={css.more}>
        <button
          type="button"
          tabIndex={-1}
          popoverTarget="row-menu"
          aria-label={`Actions for ${name}`}
          aria-haspopup="menu"
          onClick={e => onMenu(e.currentTarget)}>
          <IconDots size={18} />
        </button>
      </div>
    </>
  );
}

function FolderSize({ bucket, prefix }: { bucket: string; prefix: string }) {
  const found = useFolderUsage(bucket, prefix).data;
  if (found === undefined) return null;
  const more = found.isComplete ? '' : '> ';
  return <span title={more + counted(found.usage.objects, 'object')}>{more + bytes(found.usage.currentSize)}</span>;
}
