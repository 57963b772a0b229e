import { useRef, useState, type ReactNode } from 'react';
import type { Table } from '../../api/tables';
import { about, counted } from '../../format';
import { useKeys } from '../../frame/keys';
import { IconChevronDown, IconChevronRight, IconSearch, IconTable } from '../../icons';
import { TextField } from '../../parts/Field';
import { partsOf, quoted } from './statement';
import css from './Tables.module.css';

/** The search finds the others. */
const MostShown = 300;

interface Props {
  tables: Table[];
  /** Open until the user says otherwise. */
  inUse: string | undefined;
  /** Shown above the list. */
  action: ReactNode;
  onInsert: (text: string) => void;
  onShow: (table: string) => void;
}

const spaceOf = (table: Table) => partsOf(table.name).at(-2) ?? '';

export function Schema({ tables, inUse, action, onInsert, onShow }: Props) {
  const [search, setSearch] = useState('');
  const [chosen, choose] = useState(new Map<string, boolean>());
  const field = useRef<HTMLInputElement>(null);
  useKeys({ '/': () => field.current?.focus() });
  const fits = ({ name }: { name: string }) => name.toLowerCase().includes(search.trim().toLowerCase());
  const found = tables.filter(t => fits(t) || t.columns.some(fits));
  const shown = found.slice(0, MostShown);

  const item = (table: Table) => {
    const isOpen = chosen.get(table.name) ?? (table.name === inUse || !fits(table));
    return (
      <li key={table.name}>
        <button type="button" aria-expanded={isOpen} onClick={() => choose(new Map(chosen).set(table.name, !isOpen))}>
          {isOpen ? <IconChevronDown size={16} /> : <IconChevronRight size={16} />}
          <IconTable size={18} stroke={1.6} />
          <span className="name">{table.name.split('.').at(-1)}</span>{' '}
          <span className="note" title={counted(table.stats.record_count, 'row')}>
            {about(table.stats.record_count)}
          </span>
        </button>
        {isOpen && (
          <ul className={css.columns}>
            {table.columns
              .filter(c => fits(table) || fits(c))
              .map(c => (
                <li key={c.name}>
                  <button type="button" title={`Insert ${c.name} into the statement`} onClick={() => onInsert(quoted(c.name))}>
                    <span className="name">{c.name}</span> <span className="note">{c.type}</span>
                  </button>
                </li>
              ))}
            <li>
              <button type="button" className={css.link} onClick={() => onShow(table.name)}>
                Preview rows
              </button>
            </li>
          </ul>
        )}
      </li>
    );
  };

  return (
    <section className={css.schema} aria-label="Tables and their columns">
      {action}
      <TextField
        ref={field}
        label="Search tables and columns"
        isBare
        type="search"
        placeholder="Table or column"
        icon={<IconSearch size={18} />}
        value={search}
        onChange={e => {
          setSearch(e.target.value);
          choose(new Map());
        }}
      />
      {[...new Set(shown.map(spaceOf))].sort().map(space => (
        <div key={space}>
          {space && <h2 className="name">{space}</h2>}
          <ul>{shown.filter(t => spaceOf(t) === space).map(item)}</ul>
        </div>
      ))}
      {found.length === 0 && search !== '' && (
        <p className="note name-long">
          No table or column has “<bdi>{search}</bdi>” in its name.
        </p>
      )}
      {found.length > MostShown && <p className="note">Search to find {counted(found.length - MostShown, 'more table')}.</p>}
    </section>
  );
}
