import { useEffect, useState } from 'react';
import { counted } from '../../format';
import { Failure } from '../../parts/Answers';
import { Button, Link } from '../../parts/Button';
import { Segments, TextField } from '../../parts/Field';
import { SidePanel } from '../../parts/Panel';
import { objectsPath, useValues } from '../../routes';
import { objectsOf } from './selection';
import { readTags } from './Tags';
import css from './Objects.module.css';

const MostHits = 500;

type Kind = 'name' | 'tag';

/** Reads through everything below a prefix, and tells its hits as they come. A tag is "name" or "name=value". */
function useSearch(bucket: string, prefix: string, kind: Kind, text: string, round: number) {
  const [state, set] = useState({ hits: [] as string[], seen: 0, isWhole: false, error: null as unknown, stop: null as AbortController | null });
  useEffect(() => {
    if (text === '') return;
    const stop = new AbortController();
    const hits: string[] = [];
    let seen = 0;
    const tell = (end = {}) => set(old => (old.stop === stop ? { ...old, hits: [...hits], seen, ...end } : old));
    const hasTag = async (key: string) => {
      const tags = await readTags(bucket, key, null, stop.signal).catch(e => (e.code === 'NoSuchKey' ? [] : Promise.reject(e)));
      tell();
      return tags.some(([name, value]) => text === name || text === `${name}=${value}`);
    };
    const search = async () => {
      for await (const part of objectsOf({ bucket, prefix, begins: '', hasDeleted: false }, { isAll: true, keys: new Set() }, stop.signal)) {
        for (const { key } of part) {
          if (hits.length === MostHits) return false;
          if (kind === 'tag' ? await hasTag(key) : key.slice(prefix.length).toLowerCase().includes(text.toLowerCase())) hits.push(key);
          seen++;
        }

        tell();
      }

      return true;
    };

    set({ hits: [], seen, isWhole: false, error: null, stop });
    search().then(
      isWhole => tell({ isWhole, stop: null }),
      error => tell({ error: stop.signal.aborted ? null : error, stop: null }),
    );
    return () => stop.abort();
  }, [bucket, prefix, kind, text, round]);
  return state;
}

export function DeepSearch({ bucket, prefix }: { bucket: string; prefix: string }) {
  const [values, change] = useValues();
  const [text, kind] = [values.get('find') ?? '', values.get('by') === 'tag' ? 'tag' : 'name'] as const;
  const [draft, setDraft] = useState(text);
  const [round, setRound] = useState(0);
  const { hits, seen, isWhole, error, stop } = useSearch(bucket, prefix, kind, text, round);
  return (
    <SidePanel title="Search all subfolders" onClose={() => change({ find: null, by: null })}>
      <form
        className={css.form}
        onSubmit={e => {
          e.preventDefault();
          change({ find: draft });
          setRound(round + 1);
        }}>
        <Segments<Kind>
          label="Search by"
          value={kind}
          options={[
            { value: 'name', text: 'Name contains' },
            { value: 'tag', text: 'Has tag' },
          ]}
          onChange={by => change({ by, find: '' })}
        />
        <TextField
          label="Search for"
          hint={kind === 'tag' && 'Enter a tag key, or key=value. This sends one request per object, so it is slow in large folders.'}
          required
          autoFocus
          value={draft}
          onChange={e => setDraft(e.target.value)}
        />
        <Button type="submit">Search</Button>
      </form>
      {stop !== null && <Button onClick={() => stop.abort()}>Stop</Button>}
      {error !== null && <Failure error={error} />}
      {text !== '' && (
        <>
          <p role="status" aria-busy={stop !== null}>
            {counted(hits.length, 'match', 'matches')} in {isWhole ? 'all' : 'the first'} {counted(seen, 'object')}
          </p>
          {hits.map(key => (
            <Link key={key} className="name-long" to={objectsPath(bucket, key.slice(0, key.lastIndexOf('/') + 1), { key })}>
              {key.slice(prefix.length)}
            </Link>
          ))}
        </>
      )}
    </SidePanel>
  );
}
