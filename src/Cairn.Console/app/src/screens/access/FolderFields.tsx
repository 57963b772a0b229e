import { useState } from 'react';
import { Segments, Select, TextField } from '../../parts/Field';
import { useBuckets } from '../../store/queries';
import css from './Access.module.css';

/** A part of a bucket, and what may be done there. */
export function useFolder() {
  const buckets = useBuckets();
  const [bucket, setBucket] = useState('');
  const [prefix, setPrefix] = useState('');
  const [canWrite, setCanWrite] = useState(true);
  const names = buckets.data?.map(b => b.name) ?? [];
  return { names, bucket: bucket || names[0] || '', setBucket, prefix, setPrefix, canWrite, setCanWrite };
}

export function FolderFields({ folder: f }: { folder: ReturnType<typeof useFolder> }) {
  return (
    <div className={css.folder}>
      <Select
        label="Bucket"
        required
        value={f.bucket}
        onChange={e => f.setBucket(e.target.value)}
        options={f.names.map(n => ({ value: n, text: n }))}
      />
      <TextField label="Folder" placeholder="entire bucket" value={f.prefix} onChange={e => f.setPrefix(e.target.value)} />
      <Segments
        label="Access level"
        value={f.canWrite ? 'write' : 'read'}
        onChange={v => f.setCanWrite(v === 'write')}
        options={[
          { value: 'read', text: 'Read only' },
          { value: 'write', text: 'Read and write' },
        ]}
      />
    </div>
  );
}
