import { useEffect, useId, useRef, useState, type KeyboardEvent } from 'react';
import { IconArrowRight, IconBucket, IconSearch, IconStack2 } from '../icons';
import { navigate, objectsPath } from '../routes';
import { driveName } from '../store/health';
import { useBuckets, useCluster } from '../store/queries';
import { find, useAllCommands, type Command } from './commands';
import { screens } from './screens';
import { may, useSession } from './session';
import css from './Finder.module.css';

const MostShown = 50;

/** The command palette: screens, buckets, nodes, drives and deeds by a few letters. */
export function Finder({ onClose }: { onClose: () => void }) {
  const id = useId();
  const dialog = useRef<HTMLDialogElement>(null);
  const [text, setText] = useState('');
  const [at, setAt] = useState(0);
  const found = find(useEverything(text), text).slice(0, MostShown);
  useEffect(() => {
    const d = dialog.current!;
    if (!d.open) d.showModal();
    return () => d.close();
  }, []);
  useEffect(() => {
    document.getElementById(`${id}${at}`)?.scrollIntoView({ block: 'nearest' });
  }, [id, at]);

  const act = (c: Command | undefined) => {
    if (c === undefined) return;
    onClose();
    c.onDo();
  };
  const onKeyDown = (e: KeyboardEvent) => {
    const to = { ArrowDown: at + 1, ArrowUp: at - 1 }[e.key];
    if (to !== undefined && found.length > 0) {
      e.preventDefault();
      setAt((to + found.length) % found.length);
    } else if (e.key === 'Enter') {
      e.preventDefault();
      act(found[at]);
    }
  };

  return (
    <dialog
      ref={dialog}
      className={css.finder}
      aria-label="Quick search"
      onCancel={e => {
        e.preventDefault();
        onClose();
      }}
      onMouseDown={e => {
        if (e.target === dialog.current) onClose();
      }}>
      <div className={css.field}>
        <IconSearch size={18} />
        <input
          role="combobox"
          aria-label="Quick search"
          aria-expanded
          aria-controls={`${id}list`}
          placeholder="Search pages, buckets, nodes and drives"
          autoFocus
          aria-activedescendant={found.length > 0 ? `${id}${at}` : undefined}
          autoComplete="off"
          spellCheck={false}
          value={text}
          onChange={e => {
            setText(e.target.value);
            setAt(0);
          }}
          onKeyDown={onKeyDown}
        />
      </div>
      <ul role="listbox" id={`${id}list`} aria-label="Search results" className={css.list}>
        {found.map((c, i) => (
          <li key={i} id={`${id}${i}`} role="option" aria-selected={i === at} onMouseMove={() => setAt(i)} onClick={() => act(c)}>
            <span className={css.icon}>{c.icon ?? <IconArrowRight size={18} />}</span>
            <span className="name">{c.text}</span>
            <span className="note">{c.note}</span>
          </li>
        ))}
      </ul>
      {found.length === 0 && (
        <p className={css.none}>
          No results for <b className="name-long">{text}</b>.
        </p>
      )}
    </dialog>
  );
}

function useEverything(text: string): Command[] {
  const session = useSession();
  const buckets = useBuckets();
  const cluster = useCluster();
  const deeds = useAllCommands();
  const icon = <IconStack2 size={18} />;
  const slash = text.indexOf('/');
  const bucket = slash > 0 ? buckets.data?.find(b => b.name === text.slice(0, slash)) : undefined;
  return [
    ...(bucket === undefined
      ? []
      : [
          {
            text,
            note: 'folder',
            icon: <IconBucket size={18} />,
            onDo: () => navigate(objectsPath(bucket.name, text.slice(slash + 1).replace(/([^/])$/, '$1/'))),
          },
        ]),
    ...screens
      .filter(s => s.needs.length === 0 || s.needs.some(n => may(session, n)))
      .map(s => ({ text: s.name, note: 'page', icon: s.icon, onDo: () => navigate(`/${s.path}`) })),
    ...deeds,
    ...(buckets.data ?? []).map(b => ({
      text: b.name,
      note: 'bucket',
      icon: <IconBucket size={18} />,
      onDo: () => navigate(objectsPath(b.name)),
    })),
    ...(cluster.data?.nodes ?? []).flatMap(n => [
      { text: n.name, note: 'node', icon, onDo: () => navigate(`/cluster?node=${encodeURIComponent(n.name)}`) },
      ...n.drives.map(d => ({
        text: driveName(n, d),
        note: d.path ?? 'drive',
        icon,
        also: d.id,
        onDo: () => navigate(`/cluster?drive=${encodeURIComponent(d.id)}`),
      })),
    ]),
  ];
}
