import { useRef, useState } from 'react';
import type { Table } from '../../api/tables';
import { useMay } from '../../frame/session';
import { IconUpload } from '../../icons';
import { Button } from '../../parts/Button';
import { DropHint, useDrop } from '../../parts/Drop';
import { toast } from '../../parts/toasts';
import { ImportDialog } from './ImportDialog';

/** Takes a file from a drop or from the file chooser, and opens the import dialog for it. */
export function useImport(tables: Table[], onCreated: (table: string) => void) {
  const mayImport = useMay()('admin:WriteTables');
  const [file, setFile] = useState<File | null>(null);
  const chooser = useRef<HTMLInputElement>(null);
  const drop = useDrop(({ files, items }) => {
    if (file !== null) return;
    if (!mayImport) {
      toast('Importing a file requires the permissions s3tables:CreateTable and s3tables:PutTableData.', { isBad: true });
    } else if (files.length !== 1 || [...items].some(item => item.webkitGetAsEntry()?.isDirectory)) {
      toast('Drop a single file. Each file becomes a table of its own.', { isBad: true });
    } else {
      setFile(files[0]!);
    }
  });

  const button = mayImport && (
    <>
      <Button icon={<IconUpload size={18} />} onClick={() => chooser.current!.click()}>
        Import file
      </Button>
      <input
        ref={chooser}
        type="file"
        hidden
        onChange={e => {
          setFile(e.target.files?.[0] ?? null);
          e.target.value = '';
        }}
      />
    </>
  );
  const overlay =
    file === null ? (
      drop.isOver && mayImport && <DropHint>Drop a file to create a table</DropHint>
    ) : (
      <ImportDialog
        file={file}
        taken={tables.map(table => table.name)}
        onCreated={table => {
          setFile(null);
          onCreated(table);
        }}
        onClose={() => setFile(null)}
      />
    );
  return { handlers: drop.handlers, button, overlay, isOpen: file !== null };
}
