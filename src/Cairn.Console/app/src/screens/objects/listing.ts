import { useEffect, useMemo, useSyncExternalStore } from 'react';
import { listObjects, readVersionPage, s3Xml, type VersionPage } from '../../api/s3';
import { objectsPath } from '../../routes';
import type { Order } from './order';

export interface Row {
  key: string;
  isFolder: boolean;
  size: number;
  changed: string;
  /** How many versions there are; only known where deleted objects are shown. */
  versions?: number;
  isDeleted?: boolean;
}

interface Part {
  rows: Row[];
  next: unknown;
}

export interface Question {
  bucket: string;
  /** Empty, or with a slash at its end. */
  prefix: string;
  /** What names below the prefix must begin with. */
  begins: string;
  /** The list begins after this name below the prefix. */
  after?: string;
  hasDeleted: boolean;
  /** Undefined: by name. */
  order?: Order | undefined;
}

/** The address of the list as it is, with an object open in it. */
export function addressOf(question: Question, key?: string, version?: string | null): string {
  const { bucket, prefix, begins, after, hasDeleted, order } = question;
  const values = new URLSearchParams();
  if (begins !== '') values.set('begins', begins);
  if (after) values.set('after', after);
  if (hasDeleted) values.set('deleted', '');
  if (order !== undefined) values.set('order', order);
  if (key !== undefined) values.set('key', key);
  if (version != null) values.set('version', version);
  const search = values.toString();
  return `${objectsPath(bucket, prefix)}${search === '' ? '' : `?${search}`}`;
}

/** A new list would make a reader who has scrolled far wait, so it reads again at most so many parts. */
const MostPartsAgain = 10;

/**
 * What is directly below a prefix, read in parts of 1,000 while somebody scrolls. Each part has its folders first. Rows are
 * only ever added at the end, so that nothing moves under the pointer.
 */
export class Listing {
  private state = { rows: [] as Row[], isWhole: false, isLoading: false, error: null as unknown };
  private next: unknown = null;
  private parts = 0;
  private readonly watchers = new Set<() => void>();
  private stop = new AbortController();

  constructor(private readonly question: Question) {}

  readonly subscribe = (then: () => void) => {
    this.watchers.add(then);
    return () => void this.watchers.delete(then);
  };

  readonly snapshot = () => this.state;

  /** Ends what is being read. The list can be read on afterwards. */
  close(): void {
    this.stop.abort();
    this.state = { ...this.state, isLoading: false };
  }

  /** Reads the next part, if there is one and nobody reads it already. */
  async more(): Promise<void> {
    if (this.state.isLoading || this.state.isWhole) return;
    if (this.stop.signal.aborted) this.stop = new AbortController();
    const { signal } = this.stop;
    this.set({ isLoading: true, error: null });
    try {
      const part = await this.read(this.next, signal);
      signal.throwIfAborted();
      this.next = part.next;
      this.parts++;
      this.set({ rows: join(this.state.rows, part.rows), isWhole: part.next === null, isLoading: false });
    } catch (error) {
      // Whoever ended it has set the state.
      if (!signal.aborted) this.set({ isLoading: false, error });
    }
  }

  /** Reads anew after a change; the old rows stay until the new ones are there. */
  async again(): Promise<void> {
    this.stop.abort();
    const { signal } = (this.stop = new AbortController());
    this.set({ isLoading: true, error: null });
    try {
      let rows: Row[] = [];
      let next: unknown = null;
      let parts = 0;
      do {
        const part = await this.read(next, signal);
        signal.throwIfAborted();
        rows = join(rows, part.rows);
        next = part.next;
        parts++;
      } while (next !== null && parts < Math.min(this.parts, MostPartsAgain));
      [this.next, this.parts] = [next, parts];
      this.set({ rows, isWhole: next === null, isLoading: false });
    } catch (error) {
      // A newer call shows its own answer.
      if (!signal.aborted) this.set({ isLoading: false, error });
    }
  }

  private set(change: Partial<typeof this.state>): void {
    this.state = { ...this.state, ...change };
    this.watchers.forEach(w => w());
  }

  private async read(from: unknown, signal: AbortSignal): Promise<Part> {
    const { bucket, prefix, begins, after, hasDeleted } = this.question;
    if (hasDeleted) return this.readVersions(from as VersionPage['next'], signal);
    const startAfter = after ? prefix + after : '';
    const page = await listObjects(bucket, { prefix: prefix + begins, startAfter, from: from as string | null }, signal);
    return {
      rows: [
        ...page.folders.map(folder),
        // A folder without files is an object with its name; inside of it, that is no row.
        ...page.objects
          .filter(o => o.key !== prefix)
          .map(o => ({ key: o.key, isFolder: false, size: o.size, changed: o.changed })),
      ],
      next: page.next,
    };
  }

  private async readVersions(from: VersionPage['next'], signal: AbortSignal): Promise<Part> {
    const { bucket, prefix, begins, after } = this.question;
    const xml = await s3Xml(
      'GET',
      bucket,
      '',
      {
        versions: '',
        'encoding-type': 'url',
        delimiter: '/',
        prefix: prefix + begins || null,
        'key-marker': from?.key ?? (after ? prefix + after : null),
        'version-id-marker': from?.version || null,
      },
      { signal },
    );
    const page = readVersionPage(xml);
    const rows = xml.all('CommonPrefixes').map(p => folder(decodeURIComponent((p.text('Prefix') ?? '').replace(/\+/g, ' '))));
    for (const v of page.versions) {
      if (v.key === prefix) continue;
      const last = rows.at(-1);
      if (last !== undefined && !last.isFolder && last.key === v.key) last.versions!++;
      else rows.push({ key: v.key, isFolder: false, size: v.size, changed: v.changed, versions: 1, isDeleted: v.isDeleteMarker });
    }

    return { rows, next: page.next };
  }
}

const folder = (key: string): Row => ({ key, isFolder: true, size: 0, changed: '' });

/** The versions of one key may stand in two parts. */
function join(rows: Row[], more: Row[]): Row[] {
  const [last, first] = [rows.at(-1), more.find(r => !r.isFolder)];
  if (last === undefined || first === undefined || last.key !== first.key) return rows.concat(more);
  const one = { ...last, versions: (last.versions ?? 0) + (first.versions ?? 0) };
  return [...rows.slice(0, -1), one, ...more.filter(r => r !== first)];
}

export function useListing(question: Question) {
  const { bucket, prefix, begins, after = '', hasDeleted } = question;
  const listing = useMemo(
    () => new Listing({ bucket, prefix, begins, after, hasDeleted }),
    [bucket, prefix, begins, after, hasDeleted],
  );
  useEffect(() => {
    void listing.more();
    return () => listing.close();
  }, [listing]);
  return { listing, ...useSyncExternalStore(listing.subscribe, listing.snapshot) };
}
