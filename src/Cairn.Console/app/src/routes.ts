import { useSyncExternalStore } from 'react';
import { navigate as go, usePathname, useSearch } from 'wouter/use-browser-location';
import { Root } from './root';

// Paths are read raw: a router that decodes them first cannot tell the key a%2Fb from a/b.

/**
 * A key or prefix as a part of an address, segment by segment. Browsers resolve the segments `.` and `..` even when they are
 * encoded, so these, and those that begin with the mark itself, get a mark in front.
 */
export function encodePath(key: string): string {
  return key
    .split('/')
    .map(s => (s === '.' || s === '..' || s.startsWith('!') ? `!${s}` : s))
    .map(encodeURIComponent)
    .join('/');
}

/** The way back. An address that somebody mistyped is taken as it stands. */
export function decodePath(path: string): string {
  return path
    .split('/')
    .map(s => {
      try {
        s = decodeURIComponent(s);
      } catch {
        return s;
      }

      return s.startsWith('!') ? s.slice(1) : s;
    })
    .join('/');
}

/** Where the objects below a prefix are; the prefix is empty or ends with a slash. */
export function objectsPath(bucket: string, prefix = '', selected?: { key: string; version?: string }): string {
  const values = new URLSearchParams();
  if (selected !== undefined) values.set('key', selected.key);
  if (selected?.version !== undefined) values.set('version', selected.version);
  const search = values.toString();
  return `/buckets/${encodeURIComponent(bucket)}/${encodePath(prefix)}${search === '' ? '' : `?${search}`}`;
}

export const bucketSettingsPath = (bucket: string) => `/buckets/${encodeURIComponent(bucket)}/_settings`;

export type BucketRoute =
  { screen: 'buckets' } | { screen: 'objects'; bucket: string; prefix: string } | { screen: 'settings'; bucket: string };

/** Reads `/buckets/...`. A prefix ends with a slash, so the folder `_settings/` differs from the page `_settings`. */
export function readBucketRoute(path: string): BucketRoute {
  const [, , bucket = '', ...rest] = path.split('/');
  if (bucket === '') return { screen: 'buckets' };
  const name = decodePath(bucket);
  const tail = rest.join('/');
  if (tail === '_settings') return { screen: 'settings', bucket: name };
  return {
    screen: 'objects',
    bucket: name,
    prefix: tail === '' || tail.endsWith('/') ? decodePath(tail) : `${decodePath(tail)}/`,
  };
}

/** Goes to another address of the page; `replace` leaves no entry for Back. */
export function navigate(to: string, options?: { replace?: boolean }): void {
  go(Root + to, options);
}

/** The path below the console's root, as the address bar has it: still encoded. */
export function usePath(): string {
  const path = usePathname();
  return path === Root || path.startsWith(`${Root}/`) ? path.slice(Root.length) || '/' : path;
}

/** The values after the question mark, and a way to change some of them; null removes one. */
export function useValues(): [URLSearchParams, (change: Record<string, string | null>, options?: { replace?: boolean }) => void] {
  const values = new URLSearchParams(useSearch());
  return [
    values,
    (change, options) => {
      const next = new URLSearchParams(location.search);
      for (const [name, value] of Object.entries(change)) {
        if (value === null) next.delete(name);
        else next.set(name, value);
      }

      const search = next.toString();
      go(location.pathname + (search === '' ? '' : `?${search}`), options);
    },
  ];
}

/** Whether a media query holds, such as `(max-width: 720px)`. */
export function useMedia(media: string): boolean {
  return useSyncExternalStore(
    then => {
      const list = matchMedia(media);
      list.addEventListener('change', then);
      return () => list.removeEventListener('change', then);
    },
    () => matchMedia(media).matches,
  );
}

export const Phone = '(max-width: 760px)';
