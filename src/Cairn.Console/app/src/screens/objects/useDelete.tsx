import { useState, type ReactNode } from 'react';
import { bytes, count, counted } from '../../format';
import { finish, report } from '../../frame/running';
import { Ask } from '../../parts/Dialog';
import { toast } from '../../parts/toasts';
import { orUnknown, readVersioning } from '../buckets/bucket';
import type { Question } from './listing';
import { nameOf } from './download';
import { bringBack, objectsOf, removeObjects, type Deletion, type Selection, type Target } from './selection';

/** More are deleted part by part without being held in memory, and their name must be typed. */
const Most = 1000;

/** Counting a very large prefix to its end takes longer than anybody wants to wait for a question. */
const MostCounted = 50_000;

interface Plan {
  question: Question;
  selection: Selection;
  targets: Target[];
  count: number;
  bytes: number;
  isAll: boolean;
  hasVersions: boolean;
}

const readHasVersions = async (bucket: string) => (await orUnknown(readVersioning(bucket))) === 'Enabled';

/** Deletes a selection: at once and with Undo where the bucket keeps versions, else after asking with what would be lost. */
export function useDelete(bucket: string, onDone: () => void) {
  const [plan, setPlan] = useState<Plan | null>(null);

  const act = async ({ question, selection, targets, count: total, hasVersions }: Plan) => {
    const done: Deletion = { deleted: 0, refused: [], markers: [] };
    const stop = new AbortController();
    const id = `delete-${Date.now()}`;
    const tell = () =>
      report({
        id,
        title: `Deleting from ${bucket}`,
        progress: total === 0 ? null : Math.min(1, done.deleted / total),
        stop: () => stop.abort(),
      });
    if (total > Most) tell();
    try {
      await removeObjects(bucket, targets, done);
      if (total > Most) {
        for await (const part of objectsOf(question, selection, stop.signal)) {
          await removeObjects(bucket, part, done);
          tell();
        }
      }
    } finally {
      finish(id);
      onDone();
    }

    say(done, hasVersions);
  };

  const say = (done: Deletion, hasVersions: boolean) => {
    const [first] = done.refused;
    if (first !== undefined) {
      toast(`${counted(done.refused.length, 'object')} could not be deleted. ${nameOf(first.key)}: ${first.message}`, {
        isBad: true,
      });
    }

    if (done.deleted === 0) return;
    const canUndo = hasVersions && done.markers.length === done.deleted && done.deleted <= Most;
    toast(
      `${counted(done.deleted, 'object')} deleted.`,
      canUndo
        ? {
            undo: async () => {
              await bringBack(bucket, done.markers);
              onDone();
            },
          }
        : {},
    );
  };

  const remove = async (
    question: Question,
    selection: Selection,
    rows: (Target & { isFolder?: boolean; isDeleted?: boolean })[],
  ) => {
    const known = selection.isAll ? [] : rows.filter(r => !r.isFolder && !r.isDeleted && selection.keys.has(r.key));
    const next: Plan = {
      question,
      selection,
      targets: known,
      count: known.length,
      bytes: known.reduce((n, o) => n + o.size, 0),
      isAll: true,
      hasVersions: false,
    };
    try {
      for await (const part of objectsOf(question, selection)) {
        next.count += part.length;
        next.bytes += part.reduce((n, o) => n + o.size, 0);
        if (next.count <= Most) next.targets = next.targets.concat(part);
        next.isAll = next.count < MostCounted;
        if (!next.isAll) break;
      }

      if (next.count > Most) next.targets = known;
      if (next.count === 0) return toast('The selected objects are already deleted.');
      next.hasVersions = await readHasVersions(bucket);
      if (next.hasVersions && next.count <= Most) await act(next);
      else setPlan(next);
    } catch (e) {
      toast(e instanceof Error ? e.message : String(e), { isBad: true });
    }
  };

  let dialog: ReactNode = null;
  if (plan !== null) {
    const what = `${plan.isAll ? '' : 'More than '}${counted(plan.count, 'object')}`;
    const [only] = plan.targets;
    const isOne = plan.count === 1 && only !== undefined;
    dialog = (
      <Ask
        title={isOne ? `Delete ${nameOf(only.key)}?` : `Delete ${what}?`}
        deed={isOne ? 'Delete object' : `Delete ${count(plan.count)} objects`}
        stay="Cancel"
        {...(plan.count > Most ? { typed: bucket } : {})}
        onClose={() => setPlan(null)}
        onDo={async () => {
          if (plan.hasVersions && !(await readHasVersions(bucket))) {
            throw new Error('Versioning is no longer enabled, so nothing was deleted. Cancel and try again.');
          }

          await act(plan);
        }}>
        {plan.hasVersions ? (
          <p>Old versions are kept, so you can restore the objects one by one. Undo is not available for this many objects.</p>
        ) : (
          <p>
            <strong>
              {what} {plan.bytes > 0 && `(${bytes(plan.bytes)}) `}will be permanently deleted.
            </strong>{' '}
            Versioning is not enabled for this bucket.
          </p>
        )}
      </Ask>
    );
  }

  return { remove, dialog };
}
