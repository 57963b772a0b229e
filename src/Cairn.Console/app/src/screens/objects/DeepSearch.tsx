import { useEffect, useState, type ChangeEvent } from 'react';
import { bytes, counted, duration, time } from '../../format';
import { Failure } from '../../parts/Answers';
import { Button, Link } from '../../parts/Button';
import { Buttons } from '../../parts/Dialog';
import { TextField } from '../../parts/Field';
import { SidePanel } from '../../parts/Panel';
import { Note } from '../../parts/State';
import { bucketSettingsPath, objectsPath, useValues } from '../../routes';
import { useInventory } from '../bucket-settings/useInventory';
import { launch } from '../tables/launch';
import { FilterFields, isBlank, readFilter, type Filter } from './filter';
import { search, type Found, type Search } from './search';
import css from './Objects.module.css';

/** An inventory is normally a few seconds behind. */
const StaleSeconds = 60;

const Idle = { found: null as Found | null, error: null as unknown, stop: null as AbortController | null };

/** Runs the search, and again whenever `round` changes. `stop` is null unless it is running. */
function useSearch(request: Search, round: number) {
  const [state, set] = useState(Idle);
  useEffect(() => {
    if (isBlank(request.filter)) return set(Idle);
    const stop = new AbortController();
    const update = (change: Partial<typeof Idle>) => set(old => (old.stop === stop ? { ...old, ...change } : old));
    const run = async () => {
      for await (const found of search(request, stop.signal)) update({ found });
    };

    set({ ...Idle, stop });
    run().then(
      () => update({ stop: null }),
      error => update({ error: stop.signal.aborted ? null : error, stop: null }),
    );
    return () => stop.abort();
  }, [JSON.stringify(request), round]);
  return state;
}

/** The changes to the URL for a filter. The panel is open while the URL has `find`, and null closes it. */
function valuesOf(filter: Filter | null): Record<string, string | null> {
  return { ...Object.fromEntries(FilterFields.map(name => [name, filter?.[name] || null])), find: filter?.find ?? null, by: null };
}

export function DeepSearch({ bucket, prefix }: { bucket: string; prefix: string }) {
  const [values, change] = useValues();
  const filter = readFilter(values);
  const [draft, setDraft] = useState(filter);
  useEffect(() => setDraft(filter), [JSON.stringify(filter)]);
  const [round, setRound] = useState(0);
  const { found, error, stop } = useSearch({ bucket, prefix, filter }, round);
  const field = (name: keyof Filter) => ({
    value: draft[name],
    onChange: (e: ChangeEvent<HTMLInputElement>) => setDraft({ ...draft, [name]: e.target.value }),
  });
  return (
    <SidePanel title="Search all subfolders" onClose={() => change(valuesOf(null))}>
      <form
        className={css.form}
        onSubmit={e => {
          e.preventDefault();
          change(valuesOf(draft));
          setRound(round + 1);
        }}>
        <TextField label="Name contains" autoFocus {...field('find')} />
        <div className={css.pairs}>
          <TextField label="File extension" placeholder="such as pdf" {...field('extension')} />
          <TextField label="Has tag" placeholder="key or key=value" {...field('tag')} />
          <TextField label="Larger than (MB)" type="number" min={0} step="any" {...field('over')} />
          <TextField label="Smaller than (MB)" type="number" min={0} step="any" {...field('under')} />
          <TextField label="Modified from" type="date" {...field('since')} />
          <TextField label="Modified through" type="date" {...field('until')} />
        </div>
        <Buttons>
          <Button type="submit" disabled={isBlank(draft)}>
            Search
          </Button>
          {stop !== null && <Button onClick={() => stop.abort()}>Stop</Button>}
          {found?.source === 'inventory' && <Button onClick={() => launch(found.sql)}>Open as SQL</Button>}
        </Buttons>
      </form>
      {error !== null && <Failure error={error} />}
      <div role="status" aria-busy={stop !== null}>
        {found === null ? stop !== null && 'Searching…' : <Summary bucket={bucket} found={found} />}
      </div>
      {found?.hits.map(({ key, size, changed }) => (
        <div key={key}>
          <Link className="name-long" to={objectsPath(bucket, key.slice(0, key.lastIndexOf('/') + 1), { key })}>
            {key.slice(prefix.length) || key}
          </Link>
          <p className="note">
            {bytes(size)}, {time(changed)}
          </p>
        </div>
      ))}
    </SidePanel>
  );
}

/** A failing inventory still answers queries. Only users who may read its status get this warning. */
function StaleWarning({ bucket }: { bucket: string }) {
  const { data } = useInventory(bucket);
  if (data?.inventory?.status === 'FAILED') {
    return <Note state="warn">The inventory is failing, so these matches may be outdated. {data.inventory.error}</Note>;
  }

  const lag = data?.lagSeconds ?? 0;
  return lag >= StaleSeconds && <Note state="warn">The inventory is {duration(lag)} behind the bucket.</Note>;
}

function Summary({ bucket, found }: { bucket: string; found: Found }) {
  const matches = counted(found.hits.length, 'match', 'matches');
  if (found.source === 'inventory') {
    return (
      <>
        <p>{found.isWhole ? matches : `The first ${matches}`} in the inventory</p>
        <p className="note">The inventory may lack the latest changes, and omits tags that you may not read.</p>
        <StaleWarning bucket={bucket} />
      </>
    );
  }

  return (
    <>
      <p>
        {matches} in {found.isWhole ? 'all' : 'the first'} {counted(found.seen, 'object')}
      </p>
      {found.inventoryProblem === null ? (
        <p className="note">
          An <Link to={`${bucketSettingsPath(bucket)}?part=inventory`}>inventory</Link> speeds up searches in large buckets,
          especially by tag.
        </p>
      ) : (
        <p className="note name-long">This search does not use the inventory. {found.inventoryProblem}</p>
      )}
    </>
  );
}
