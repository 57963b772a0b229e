import type { ImportOptions } from '../../api/tables';
import { TextField } from '../../parts/Field';
import css from './Import.module.css';

/** The labels follow the names of the options, because the server's messages refer to those. */
const Fields = [
  ['separator', 'Separator', 'a character, or tab'],
  ['decimal', 'Decimal', 'comma or point'],
  ['dates', 'Dates', 'dmy or mdy'],
  ['time_zone', 'Time zone', 'such as Europe/Berlin'],
  ['encoding', 'Encoding', 'such as shift_jis'],
  ['sheet', 'Sheet', 'a name'],
  ['header_line', 'Header line', 'a number; 0 for none'],
  ['last_line', 'Last line', 'a number'],
  ['id_column', 'ID column', 'a name, or none'],
  ['timestamp_column', 'Timestamp column', 'a name, or none'],
  ['types', 'Types', 'such as zip:string;price:decimal(10,2)'],
] as const;

export function ImportFields({ options, onChange }: { options: ImportOptions; onChange: (options: ImportOptions) => void }) {
  return (
    <div className={css.fields}>
      {Fields.map(([name, label, placeholder]) => (
        <TextField
          key={name}
          label={label}
          placeholder={placeholder}
          value={options[name] ?? ''}
          onChange={e => onChange({ ...options, [name]: e.target.value || undefined })}
        />
      ))}
    </div>
  );
}
