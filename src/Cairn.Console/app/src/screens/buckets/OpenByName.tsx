import { useState } from 'react';
import { Button } from '../../parts/Button';
import { TextField } from '../../parts/Field';
import { navigate, objectsPath } from '../../routes';
import css from './Buckets.module.css';

/** For whoever may use a bucket or a folder, but not list what is above it. */
export function OpenByName({ bucket = '' }: { bucket?: string }) {
  const [path, setPath] = useState(bucket === '' ? '' : `${bucket}/`);
  return (
    <form
      className={css.open}
      onSubmit={e => {
        e.preventDefault();
        const [name = '', ...folders] = path.replace(/^s3:\/\//, '').split('/');
        const prefix = folders.join('/');
        navigate(objectsPath(name, prefix === '' || prefix.endsWith('/') ? prefix : `${prefix}/`));
      }}>
      <TextField
        label="Open a folder that you have access to"
        placeholder="bucket/folder"
        required
        value={path}
        onChange={e => setPath(e.target.value)}
      />
      <Button type="submit">Open</Button>
    </form>
  );
}
