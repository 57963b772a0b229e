import { s3 } from '../../api/s3';
import { bytes, counted } from '../../format';
import { finish, report } from '../../frame/running';
import { toast } from '../../parts/toasts';
import { tagging } from '../buckets/bucket';
import { copyObject } from './copy';
import { nameOf, saveBlob } from './download';
import type { Question, Row } from './listing';
import { objectsOf, type Selection, type Target } from './selection';
import { readTags } from './Tags';

/** The browser holds an archive until it is complete. */
const MostZipBytes = 1e9;
const MostZipObjects = 10_000;

/** A selection with the list that it was made in. */
export interface Chosen {
  question: Question;
  selection: Selection;
  rows: Row[];
}

async function* each({ question, selection, rows }: Chosen, signal: AbortSignal): AsyncGenerator<Target> {
  // The list may have been read anew, and be shorter than it was when the keys were selected.
  const shown = new Map(rows.map(r => [r.key, r]));
  for (const key of selection.isAll ? [] : selection.keys) {
    if (!key.endsWith('/') && !shown.get(key)?.isDeleted) yield { key, size: shown.get(key)?.size ?? 0 };
  }

  for await (const part of objectsOf(question, selection, signal)) yield* part;
}

/** Shows the work under "running", where it can be stopped. It ends at the first failure, and says how far it came. */
async function run(title: string, done: string, work: (signal: AbortSignal, begin: (key: string) => void) => Promise<void>) {
  const stop = new AbortController();
  const id = `${title} ${Date.now()}`;
  let [count, current] = [0, ''];
  try {
    await work(stop.signal, key => {
      current = key;
      report({ id, title, progress: null, detail: counted(count++, 'object'), stop: () => stop.abort() });
      stop.signal.throwIfAborted();
    });
    toast(`${counted(count, 'object')} ${done}.`);
  } catch (e) {
    const where = count === 0 ? '' : `Stopped at ${current}, after ${counted(count - 1, 'object')}. `;
    toast(where + (stop.signal.aborted ? '' : (e as Error).message), { isBad: true });
  } finally {
    finish(id);
  }
}

/** Moved objects that land inside the selection would be listed and moved again, without end. */
export function isInside({ question, selection }: Chosen, folder: string): boolean {
  const listed = selection.isAll ? [question.prefix + question.begins] : [...selection.keys].filter(k => k.endsWith('/'));
  const landings = (selection.isAll ? listed : [...selection.keys]).map(k => folder + k.slice(question.prefix.length));
  return folder === question.prefix || listed.some(prefix => landings.some(landing => landing.startsWith(prefix)));
}

/** Never replaces an object, and never deletes one that changed after it was copied. */
export function move(chosen: Chosen, folder: string): Promise<void> {
  const { bucket, prefix } = chosen.question;
  return run(`Moving in ${bucket}`, 'moved', async (signal, begin) => {
    const landed = new Set<string>();
    for await (const { key } of each(chosen, signal)) {
      if (key === prefix || landed.has(key)) continue;
      begin(key);
      const to = folder + key.slice(prefix.length);
      const etag = await copyObject(bucket, { key }, to, { 'If-None-Match': '*' }).catch(e => {
        throw e.status === 412 ? new Error(`${to} already exists, or the source object has just changed.`) : e;
      });
      // A move upwards can land in the selection too: a/a/x becomes a/x.
      if (to.startsWith(prefix)) landed.add(to);
      await s3('DELETE', bucket, key, {}, { headers: { 'If-Match': etag } });
    }
  });
}

/** Sets one tag and keeps the others. */
export function tag(chosen: Chosen, name: string, value: string): Promise<void> {
  const { bucket } = chosen.question;
  return run(`Tagging in ${bucket}`, 'tagged', async (signal, begin) => {
    for await (const { key } of each(chosen, signal)) {
      begin(key);
      const tags = new Map(await readTags(bucket, key, null, signal)).set(name, value);
      await s3('PUT', bucket, key, { tagging: '' }, { body: tagging([...tags]) });
    }
  });
}

export function zip(chosen: Chosen): Promise<void> {
  const { bucket, prefix } = chosen.question;
  return run(`Creating a ZIP from ${bucket}`, 'added to the ZIP', async (signal, begin) => {
    const keys: string[] = [];
    let size = 0;
    for await (const object of each(chosen, signal)) {
      if (!object.key.endsWith('/')) keys.push(object.key);
      size += object.size;
      if (size > MostZipBytes || keys.length > MostZipObjects) {
        throw new Error(`A ZIP holds at most ${bytes(MostZipBytes)} and ${counted(MostZipObjects, 'object')}. Select fewer, or use an S3 client.`);
      }
    }

    async function* entries() {
      for (const key of keys) {
        begin(key);
        // An entry must not lead out of the folder that it is unpacked in. s3() refuses keys with "..".
        const name = key.slice(prefix.length).replace(/^\/|\\|(?<=^[a-z]):/gi, '_');
        yield { name, input: await s3('GET', bucket, key, {}, { signal }) };
      }
    }

    const { downloadZip } = await import('client-zip');
    saveBlob(await downloadZip(entries()).blob(), `${nameOf(prefix) || bucket}.zip`);
  });
}
