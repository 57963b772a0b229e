import { useState } from 'react';
import { bytes, count } from '../../format';
import { useMayAt } from '../../frame/session';
import { IconDownload, IconFolder, IconTag, IconTrash, IconX } from '../../icons';
import { zip, type Chosen } from './bulk';
import { BulkDialog } from './BulkDialog';
import { download } from './download';
import { selectedRows } from './selection';
import css from './Objects.module.css';

interface Props {
  chosen: Chosen;
  onClear: () => void;
  onDelete: () => void;
  onChanged: () => void;
}

export function SelectionBar({ chosen, onClear, onDelete, onChanged }: Props) {
  const { question, rows, selection } = chosen;
  const may = useMayAt(question.bucket, question.prefix);
  const [deed, ask] = useState<'Move' | 'Tag' | null>(null);
  const objects = selectedRows(rows, selection);
  const hasFolders = selection.isAll || objects.length < selection.keys.size;
  const size = objects.reduce((n, o) => n + o.size, 0);
  const what = selection.isAll
    ? selection.keys.size === 0
      ? 'All selected'
      : `All except ${count(selection.keys.size)}`
    : `${count(selection.keys.size)} selected`;
  const only = !hasFolders && objects.length === 1 ? objects[0] : undefined;
  if (deed !== null) {
    const begun = (work: Promise<void>) => {
      onClear();
      void work.then(onChanged);
    };
    return <BulkDialog deed={deed} chosen={chosen} onClose={() => ask(null)} onBegun={begun} />;
  }

  return (
    <div className={css.selection} role="region" aria-label="Selection">
      <strong>
        {what}
        {!hasFolders && <em>, {bytes(size)}</em>}
      </strong>
      <button type="button" onClick={() => (only ? download(question.bucket, only.key) : void zip(chosen))}>
        <IconDownload size={18} />
        {only ? 'Download' : 'Download as ZIP'}
      </button>
      {may('s3:DeleteObject') && (
        <button type="button" onClick={() => ask('Move')}>
          <IconFolder size={18} />
          Move
        </button>
      )}
      {may('s3:PutObjectTagging') && (
        <button type="button" onClick={() => ask('Tag')}>
          <IconTag size={18} />
          Tag
        </button>
      )}
      {may('s3:DeleteObject') && (
        <button type="button" onClick={onDelete}>
          <IconTrash size={18} />
          Delete
        </button>
      )}
      <button type="button" aria-label="Clear selection" onClick={onClear}>
        <IconX size={18} />
      </button>
    </div>
  );
}
