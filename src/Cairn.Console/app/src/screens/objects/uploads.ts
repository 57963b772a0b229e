import { useEffect, useRef, useSyncExternalStore } from 'react';
import { ApiError } from '../../api/request';
import { bytes, bytesOf, counted } from '../../format';
import { finish, report } from '../../frame/running';
import { objectsPath } from '../../routes';
import type { Picked } from './files';
import { begin, complete, findBegun, isReadable, isSame, partSizeOf, PartSize, Present, putFile, putPart } from './parts';

/** Requests that carry data at the same time, over all files. */
const AtOnce = 4;

/** For an answer that says the store is busy; without any answer it goes on until somebody stops it. */
const MostTries = 6;

/** Files that stand in one folder, as the list of uploads shows them. */
export interface Group {
  name: string;
  files: number;
  done: number;
  skipped: number;
  bytes: number;
  sent: number;
}

export interface Refused {
  key: string;
  message: string;
}

export interface Uploads {
  state: 'none' | 'running' | 'paused' | 'done';
  groups: Group[];
  refused: Refused[];
  files: number;
  done: number;
  skipped: number;
  bytes: number;
  sent: number;
  /** Bytes a second, over the last seconds. */
  rate: number;
  /** Counts finished files by their bucket, so that lists know when to read again. */
  changes: number;
}

interface Entry {
  bucket: string;
  key: string;
  file: File;
  group: Group;
  sent: number;
}

const none: Uploads = {
  state: 'none',
  groups: [],
  refused: [],
  files: 0,
  done: 0,
  skipped: 0,
  bytes: 0,
  sent: 0,
  rate: 0,
  changes: 0,
};

/** The first two folders of a path: deeper ones would make the list long. */
export function groupOf(path: string): string {
  const folders = path.split('/').slice(0, -1);
  return folders.length === 0 ? '' : `${folders.slice(0, 2).join('/')}/`;
}

/**
 * Sends files in the background, also while other screens are open. Finished files are seen in the store, so the same
 * folders can be dropped again on any machine. Only the browser that began a large file reuses its parts.
 */
class Sender {
  private now: Uploads = none;
  private user: string | null = null;
  private queue: Entry[] = [];
  private runners = 0;
  private places = AtOnce;
  private readonly waiting: (() => void)[] = [];
  private held: { promise: Promise<void>; go: () => void } | null = null;
  private stopper = new AbortController();
  private readonly present = new Map<string, Present>();
  private readonly watchers = new Set<() => void>();
  private timer: ReturnType<typeof setTimeout> | null = null;
  private marks: { at: number; sent: number }[] = [];

  readonly subscribe = (then: () => void) => {
    this.watchers.add(then);
    return () => void this.watchers.delete(then);
  };

  readonly snapshot = () => this.now;

  /** Whoever signs in after somebody else sees nothing of his files, and sends none of them. */
  belongTo(user: string): void {
    if (this.user !== null && this.user !== user) this.stop();
    this.user = user;
  }

  add(bucket: string, prefix: string, picked: Picked[]): void {
    if (picked.length === 0) return;
    if (this.now.state === 'none' || this.now.state === 'done') this.clear();
    const groups = new Map(this.now.groups.map(g => [g.name, g]));
    for (const { path, file } of picked) {
      const name = prefix + groupOf(path);
      let group = groups.get(name);
      if (group === undefined) groups.set(name, (group = { name, files: 0, done: 0, skipped: 0, bytes: 0, sent: 0 }));
      group.files++;
      group.bytes += file.size;
      this.now.files++;
      this.now.bytes += file.size;
      this.queue.push({ bucket, key: prefix + path, file, group, sent: 0 });
    }

    // In the order of their keys, the store can be asked for many at a time whether they are there.
    this.queue.sort((a, b) => (a.bucket === b.bucket ? (a.key < b.key ? -1 : 1) : a.bucket < b.bucket ? -1 : 1));
    this.now.groups = [...groups.values()];
    if (this.now.state !== 'paused') this.now.state = 'running';
    addEventListener('beforeunload', warn);
    while (this.runners < AtOnce && this.queue.length > 0) void this.run();
    this.tell();
  }

  pause(): void {
    if (this.now.state !== 'running') return;
    let go = () => {};
    const promise = new Promise<void>(done => {
      go = done;
    });
    this.held = { promise, go };
    this.now.state = 'paused';
    this.tell();
  }

  resume(): void {
    this.held?.go();
    this.held = null;
    if (this.now.state === 'paused') this.now.state = 'running';
    this.marks = [];
    this.tell();
  }

  /** What was sent stays in the store, also the parts of files that were not finished. */
  stop(): void {
    this.stopper.abort();
    this.runners = 0;
    this.queue = [];
    this.resume();
    this.clear();
    this.tell();
  }

  private clear(): void {
    this.stopper = new AbortController();
    this.present.clear();
    this.marks = [];
    this.now = { ...none, changes: this.now.changes };
    removeEventListener('beforeunload', warn);
    finish('uploads');
  }

  private async run(): Promise<void> {
    this.runners++;
    const { signal } = this.stopper;
    for (let entry = this.queue.shift(); entry !== undefined && !signal.aborted; entry = this.queue.shift()) {
      try {
        await this.send(entry, signal);
        entry.group.done++;
        this.now.done++;
      } catch (e) {
        if (signal.aborted) return;
        // It is no part of the work any more, or the progress would never be whole.
        this.count(entry, -entry.sent);
        entry.group.bytes -= entry.file.size;
        this.now.bytes -= entry.file.size;
        this.now.refused = [...this.now.refused, { key: entry.key, message: e instanceof Error ? e.message : String(e) }];
      }

      this.now.changes++;
      this.tell();
    }

    if (signal.aborted || --this.runners > 0) return;
    this.now.state = 'done';
    removeEventListener('beforeunload', warn);
    this.tell();
  }

  private async send(entry: Entry, signal: AbortSignal): Promise<void> {
    const { bucket, key, file } = entry;
    let present = this.present.get(bucket);
    if (present === undefined) this.present.set(bucket, (present = new Present(bucket)));
    const there = await this.ask(() => present.find(key, signal), file, signal);
    if (there !== null && (await isSame(there, file)) && (await this.ask(() => isReadable(bucket, there, signal), file, signal))) {
      this.now.skipped++;
      entry.group.skipped++;
      this.count(entry, file.size);
    } else if (file.size <= PartSize) {
      await this.inPlace(() => putFile(bucket, key, file, signal), file, signal);
      this.count(entry, file.size);
    } else {
      await this.sendParts(entry, signal);
    }
  }

  private async sendParts(entry: Entry, signal: AbortSignal): Promise<void> {
    const { bucket, key, file } = entry;
    const size = partSizeOf(file.size);
    const user = this.user ?? '';
    const upload =
      (await this.ask(() => findBegun(user, bucket, key, file, signal), file, signal)) ??
      (await this.ask(() => begin(user, bucket, key, file, signal), file, signal));
    const missing: number[] = [];
    for (let number = 1; (number - 1) * size < file.size; number++) {
      if (upload.parts.has(number)) this.count(entry, Math.min(size, file.size - (number - 1) * size));
      else missing.push(number);
    }

    const sendSome = async () => {
      for (let number = missing.shift(); number !== undefined; number = missing.shift()) {
        const at = number;
        const part = file.slice((at - 1) * size, at * size);
        upload.parts.set(at, await this.inPlace(() => putPart(bucket, key, upload.id, at, part, signal), part, signal));
        this.count(entry, part.size);
      }
    };
    await Promise.all(
      Array.from({ length: AtOnce }, () =>
        sendSome().catch((e: unknown) => {
          // One refused part is enough: the others need not be sent.
          missing.length = 0;
          throw e;
        }),
      ),
    );
    await this.ask(() => complete(bucket, key, upload, signal), file, signal);
  }

  /** Carries data, so it needs one of the places. */
  private async inPlace<R>(request: () => Promise<R>, body: Blob, signal: AbortSignal): Promise<R> {
    if (this.places === 0) await new Promise<void>(go => this.waiting.push(go));
    else this.places--;
    try {
      return await this.ask(request, body, signal);
    } finally {
      const next = this.waiting.shift();
      if (next === undefined) this.places++;
      else next();
    }
  }

  /** Asks until there is an answer. What the store refuses is not asked again. */
  private async ask<R>(request: () => Promise<R>, body: Blob, signal: AbortSignal): Promise<R> {
    for (let tries = 1; ; tries++) {
      if (this.held !== null) await this.held.promise;
      signal.throwIfAborted();
      try {
        return await request();
      } catch (e) {
        if (!(e instanceof ApiError)) throw e;
        // Whoever signs in again can let it go on.
        if (e.status === 401) this.pause();
        else if (!(await mayPass(e, tries, body))) throw e;
        await sleep(Math.min(30_000, 500 * 2 ** tries), signal);
      }
    }
  }

  private count(entry: Entry, sent: number): void {
    entry.sent += sent;
    entry.group.sent += sent;
    this.now.sent += sent;
    this.tell();
  }

  /** Four times a second are enough for the eye, and leave the page its time. */
  private tell(): void {
    this.timer ??= setTimeout(() => {
      this.timer = null;
      const at = performance.now();
      this.marks = [...this.marks.filter(m => at - m.at < 15_000), { at, sent: this.now.sent }];
      const first = this.marks[0]!;
      const rate = at - first.at < 500 ? 0 : Math.max(0, (this.now.sent - first.sent) / ((at - first.at) / 1000));
      this.now = { ...this.now, groups: this.now.groups.slice(), rate };
      this.watchers.forEach(w => w());
      this.reportWork();
    }, 250);
  }

  private reportWork(): void {
    const { state, files, sent, bytes: all } = this.now;
    if (state !== 'running' && state !== 'paused') return finish('uploads');
    const last = this.queue[0];
    report({
      id: 'uploads',
      title: `Uploading ${counted(files, 'file')}`,
      progress: all === 0 ? null : sent / all,
      detail: state === 'paused' ? 'paused' : `${bytesOf(sent, all)} at ${bytes(this.now.rate)}/s`,
      ...(last === undefined ? {} : { to: objectsPath(last.bucket) }),
      stop: () => this.stop(),
    });
  }
}

/** Whether the next try may have another end. */
async function mayPass(error: ApiError, tries: number, body: Blob): Promise<boolean> {
  if (error.isOffline) {
    try {
      await body.slice(0, 1).arrayBuffer();
      return true;
    } catch {
      // Browsers report a file that was moved or changed as a lost connection.
      throw new Error('The file was changed, moved or deleted after you selected it.');
    }
  }

  const isBusy =
    error.status === 429 ||
    error.status === 503 ||
    error.status === 500 ||
    error.status === 502 ||
    error.status === 504 ||
    error.code === 'RequestTimeout';
  return isBusy && tries < MostTries;
}

const sleep = (ms: number, signal: AbortSignal) =>
  new Promise<void>((done, fail) => {
    const timer = setTimeout(done, ms);
    signal.addEventListener(
      'abort',
      () => {
        clearTimeout(timer);
        fail(signal.reason as Error);
      },
      { once: true },
    );
  });

const warn = (e: BeforeUnloadEvent) => e.preventDefault();

export const uploads = new Sender();

export const useUploads = () => useSyncExternalStore(uploads.subscribe, uploads.snapshot);

/** Lists read again while files come, but not for each of them. */
const AgainMs = 1500;

export function useAfterUploads(then: () => void): void {
  const { changes } = useUploads();
  const state = useRef({ seen: changes, timer: 0, then });
  useEffect(() => {
    state.current.then = then;
  });
  useEffect(() => {
    const s = state.current;
    if (changes === s.seen || s.timer !== 0) return;
    s.timer = window.setTimeout(() => {
      s.timer = 0;
      s.seen = uploads.snapshot().changes;
      s.then();
    }, AgainMs);
  }, [changes]);
  useEffect(() => {
    const s = state.current;
    return () => {
      clearTimeout(s.timer);
      s.timer = 0;
    };
  }, []);
}
