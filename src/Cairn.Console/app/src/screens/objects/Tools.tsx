import { useRef, useState } from 'react';
import { s3 } from '../../api/s3';
import { bytes, count, counted } from '../../format';
import { useKeys } from '../../frame/keys';
import { useMayAt } from '../../frame/session';
import { IconChevronRight, IconFile, IconFolder, IconFolderPlus, IconFolderSearch, IconSearch, IconUpload } from '../../icons';
import { Copy, Failure } from '../../parts/Answers';
import { Button, IconButton, Link } from '../../parts/Button';
import { Buttons, Dialog } from '../../parts/Dialog';
import { Check, TextField } from '../../parts/Field';
import { Menu } from '../../parts/Menu';
import { navigate, objectsPath, useValues } from '../../routes';
import { usePrefixUsage } from '../../store/usage';
import { pickedOf } from './files';
import type { Question, Row } from './listing';
import { uploads } from './uploads';
import css from './Objects.module.css';

/** Where one is in the bucket, the search, and the way to bring files. */
export function Tools({
  question,
  rows,
  isWhole,
  canHaveDeleted,
}: {
  question: Question;
  rows: Row[];
  isWhole: boolean;
  canHaveDeleted: boolean;
}) {
  const { bucket, prefix, begins, hasDeleted } = question;
  const [, change] = useValues();
  const below = usePrefixUsage(bucket, prefix).data;
  const mayPut = useMayAt(bucket, prefix)('s3:PutObject');
  const [isNaming, name] = useState(false);
  const files = useRef<HTMLInputElement>(null);
  const folder = useRef<HTMLInputElement>(null);
  const search = useRef<HTMLInputElement>(null);
  useKeys({ '/': () => search.current?.focus(), u: () => mayPut && files.current!.click() });
  const add = (input: HTMLInputElement) => {
    uploads.add(bucket, prefix, pickedOf(input.files ?? []));
    // So that the same files can be chosen again.
    input.value = '';
  };

  return (
    <div className={css.tools}>
      <div className={css.where}>
        <Crumbs bucket={bucket} prefix={prefix} />
        <Copy text={`s3://${bucket}/${prefix}`} label="Copy S3 URI" />
        {rows.length > 0 && (
          <span className="note">
            {below && begins === ''
              ? `${below.isComplete ? '' : 'more than '}${counted(below.usage.objects, 'object')}, ${bytes(below.usage.currentSize)}`
              : isWhole && !question.after
                ? counted(rows.length, 'entry', 'entries')
                : `more than ${count(rows.length)} entries`}
          </span>
        )}
      </div>
      {canHaveDeleted && (
        <Check checked={hasDeleted} onChange={e => change({ deleted: e.target.checked ? '' : null })}>
          Show deleted
        </Check>
      )}
      <div className={css.search}>
        <TextField
          ref={search}
          label="Filter by prefix"
          isBare
          type="search"
          placeholder="Filter by prefix"
          icon={<IconSearch size={18} />}
          value={begins}
          onChange={e => change({ begins: e.target.value || null, after: null }, { replace: true })}
        />
      </div>
      <IconButton label="Search all subfolders" kind="plain" onClick={() => change({ find: '', key: null, version: null })}>
        <IconFolderSearch size={20} stroke={1.6} />
      </IconButton>
      {mayPut && (
        <IconButton label="Create folder" kind="plain" onClick={() => name(true)}>
          <IconFolderPlus size={20} stroke={1.6} />
        </IconButton>
      )}
      {mayPut && (
        <Menu
          label="Upload"
          className={css.upload}
          items={[
            { text: 'Files', icon: <IconFile size={18} />, onDo: () => files.current!.click() },
            { text: 'Folder', icon: <IconFolder size={18} />, onDo: () => folder.current!.click() },
          ]}>
          <IconUpload size={18} />
          Upload
        </Menu>
      )}
      <input ref={files} type="file" multiple hidden data-upload="files" onChange={e => add(e.currentTarget)} />
      <input
        ref={folder}
        type="file"
        hidden
        data-upload="folder"
        onChange={e => add(e.currentTarget)}
        {...{ webkitdirectory: '' }}
      />
      {isNaming && <NewFolder bucket={bucket} prefix={prefix} onClose={() => name(false)} />}
    </div>
  );
}

function Crumbs({ bucket, prefix }: { bucket: string; prefix: string }) {
  const folders = prefix.split('/').slice(0, -1);
  return (
    <nav aria-label="Folders" className={css.crumbs}>
      {[bucket, ...folders].map((text, i) => (
        <span key={i}>
          {i > 0 && <IconChevronRight size={16} aria-hidden />}
          {i === folders.length ? (
            <h1 className="name">{text || '/'}</h1>
          ) : (
            <Link
              to={objectsPath(
                bucket,
                folders
                  .slice(0, i)
                  .map(f => `${f}/`)
                  .join(''),
              )}
              className="name">
              {text || '/'}
            </Link>
          )}
        </span>
      ))}
    </nav>
  );
}

/** S3 has no folders, only names with slashes: an empty one is an object without content whose name ends with a slash. */
function NewFolder({ bucket, prefix, onClose }: { bucket: string; prefix: string; onClose: () => void }) {
  const [name, setName] = useState('');
  const [error, setError] = useState<unknown>(null);
  const create = async () => {
    const key = `${prefix}${name.replace(/^\/+|\/+$/g, '')}/`;
    try {
      await s3('PUT', bucket, key);
      onClose();
      navigate(objectsPath(bucket, key));
    } catch (e) {
      setError(e);
    }
  };

  return (
    <Dialog title="Create folder" onClose={onClose}>
      <form
        className={css.form}
        onSubmit={e => {
          e.preventDefault();
          void create();
        }}>
        <TextField
          label="Name"
          required
          autoFocus
          value={name}
          onChange={e => setName(e.target.value)}
          hint="Uploading a folder also creates it automatically."
        />
        {error !== null && <Failure error={error} />}
        <Buttons>
          <Button kind="main" type="submit">
            Create folder
          </Button>
          <Button onClick={onClose}>Cancel</Button>
        </Buttons>
      </form>
    </Dialog>
  );
}
