import type { Preview } from '../../api/tables';
import { Select } from '../../parts/Field';
import { Table } from '../../parts/Table';
import { readTypes, withType } from './import';
import css from './Import.module.css';

const Types = ['string', 'boolean', 'int', 'long', 'double', 'decimal(18, 2)', 'date', 'timestamp', 'timestamptz', 'uuid'];
const SampleRows = 3;
const MaxCharacters = 200;

/** Shows each column of the new table with its type and its first values. `types` is the import option of that name. */
export function ImportPreview({ preview, types, onTypes }: { preview: Preview; types: string; onTypes: (types: string) => void }) {
  const declared = readTypes(types);
  const typeCell = ({ name, type }: Preview['columns'][number]) => {
    if (name === 'id' || name === 'timestamp' || name === '_rest') return <span className={css.fixed}>{type}</span>;
    const chosen = declared.get(name) ?? type;
    return (
      <Select
        label={`Type of ${name}`}
        isBare
        value={chosen}
        options={[...new Set([...Types, type, chosen])].map(value => ({ value, text: value }))}
        onChange={e => onTypes(withType(types, name, e.target.value))}
      />
    );
  };

  return (
    <div className={css.preview}>
      <Table
        label="Columns of the new table"
        rows={preview.columns.map((column, index) => ({ ...column, index }))}
        rowKey={column => column.name}
        columns={[
          { name: 'Column', width: '20%', cell: column => <strong className="name-long">{column.name}</strong> },
          { name: 'Type', width: '168px', cell: typeCell },
          ...preview.rows.slice(0, SampleRows).map((row, i) => ({
            name: `Row ${i + 1}`,
            cell: ({ index }: { index: number }) => <Value text={row[index]?.slice(0, MaxCharacters)} />,
          })),
        ]}
      />
    </div>
  );
}

function Value({ text }: { text: string | undefined }) {
  return (
    <div className="name" title={text}>
      {text ?? <i className="note">null</i>}
    </div>
  );
}
