import type { ReactNode } from 'react';
import type { UseQueryResult } from '@tanstack/react-query';
import { counted } from '../../format';
import { IconPlus, IconSearch } from '../../icons';
import { Empty, Failure, Loading } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { TextField } from '../../parts/Field';
import { Table, type Column } from '../../parts/Table';
import { useValues } from '../../routes';
import css from './Access.module.css';

/** More rows are found by searching. */
const Most = 500;

/** A list with a search and a button, and the details of the one that is open at its right. */
export function List<R>({
  one,
  many = `${one}s`,
  about,
  query,
  nameOf,
  columns,
  canAdd,
  onAdd,
  side,
}: {
  one: string;
  many?: string;
  /** What they are good for; shown while there are none. */
  about: string;
  query: UseQueryResult<R[]>;
  nameOf: (row: R) => string;
  columns: Column<R>[];
  canAdd: boolean;
  onAdd: () => void;
  side?: (row: R, close: () => void) => ReactNode;
}) {
  const [values, change] = useValues();
  const search = (values.get('search') ?? '').toLowerCase();
  const open = values.get('name');
  const found = (query.data ?? []).filter(r => nameOf(r).toLowerCase().includes(search));
  const opened = query.data?.find(r => nameOf(r) === open);
  const add = canAdd && (
    <Button kind="main" icon={<IconPlus size={18} />} onClick={onAdd}>
      Create {one}
    </Button>
  );
  return (
    <div className={css.list}>
      <div className={css.rows}>
        <div className={css.tools}>
          <h1>{query.data === undefined ? '' : counted(query.data.length, one, many)}</h1>
          <TextField
            label={`Search ${many}`}
            isBare
            type="search"
            placeholder="Search"
            icon={<IconSearch size={18} />}
            value={values.get('search') ?? ''}
            onChange={e => change({ search: e.target.value || null }, { replace: true })}
          />
          {add}
        </div>
        {query.isPending && (
          <div className={css.answer}>
            <Loading />
          </div>
        )}
        {query.isError && (
          <div className={css.answer}>
            <Failure error={query.error} retry={() => void query.refetch()} />
          </div>
        )}
        {query.data?.length === 0 && (
          <Empty title={`There are no ${many} yet.`} action={add}>
            {about}
          </Empty>
        )}
        {query.data !== undefined && query.data.length > 0 && found.length === 0 && (
          <Empty title={`No ${one} has “${search}” in its name.`} />
        )}
        {found.length > 0 && (
          <Table
            label={many}
            columns={columns}
            rows={found.slice(0, Most)}
            rowKey={nameOf}
            isOpen={r => nameOf(r) === open}
            {...(side === undefined ? {} : { onOpen: (r: R) => change({ name: nameOf(r) }) })}
          />
        )}
        {found.length > Most && <p className={css.answer}>Showing the first {Most}. Search to find the others.</p>}
      </div>
      {opened !== undefined && side?.(opened, () => change({ name: null }))}
    </div>
  );
}
