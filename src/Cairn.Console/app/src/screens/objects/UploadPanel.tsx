import { useEffect, useState } from 'react';
import { bytes, bytesOf, count, counted, duration, percent } from '../../format';
import { useSession } from '../../frame/session';
import { IconChevronDown, IconPlayerPause, IconPlayerPlay, IconX } from '../../icons';
import { IconButton } from '../../parts/Button';
import { Mark, Note, Progress } from '../../parts/State';
import { uploads, useUploads, type Group, type Refused, type Uploads } from './uploads';
import css from './Upload.module.css';

const MostGroups = 50;
const MostRefused = 200;

export function UploadPanel() {
  const all = useUploads();
  const { user } = useSession();
  useEffect(() => uploads.belongTo(user), [user]);
  const [isOpen, open] = useState(true);
  if (all.state === 'none') return null;
  const isDone = all.state === 'done';
  const share = all.bytes === 0 ? all.done / Math.max(1, all.files) : all.sent / all.bytes;
  return (
    <section className={css.panel} aria-label="Uploads">
      <header>
        <h2>{titleOf(all)}</h2>
        {!isDone &&
          (all.state === 'paused' ? (
            <IconButton label="Resume" onClick={() => uploads.resume()}>
              <IconPlayerPlay size={18} />
            </IconButton>
          ) : (
            <IconButton label="Pause" onClick={() => uploads.pause()}>
              <IconPlayerPause size={18} />
            </IconButton>
          ))}
        <IconButton label={isOpen ? 'Show less' : 'Show more'} aria-expanded={isOpen} onClick={() => open(!isOpen)}>
          <IconChevronDown size={18} className={isOpen ? '' : css.closed} />
        </IconButton>
        <IconButton label={isDone ? 'Close' : 'Stop'} onClick={() => uploads.stop()}>
          <IconX size={18} />
        </IconButton>
      </header>
      {!isDone && <Progress value={share} label="Upload" />}
      {!isDone && (
        <p className={css.figures}>
          <span>
            {bytesOf(all.sent, all.bytes)}
            {all.state === 'running' && all.rate > 0 && ` at ${bytes(all.rate)}/s`}
          </span>
          {all.state === 'running' && all.rate > 0 && <span>{duration((all.bytes - all.sent) / all.rate)}</span>}
        </p>
      )}
      {isOpen && (
        <div className={css.rest}>
          <ul>
            {all.groups.slice(0, MostGroups).map(g => (
              <GroupLine key={g.name} group={g} isDone={isDone} />
            ))}
          </ul>
          {all.groups.length > MostGroups && <p className="note">and {counted(all.groups.length - MostGroups, 'more folder')}</p>}
          {all.refused.length > 0 && <RefusedFiles refused={all.refused} />}
          {!isDone && (
            <p className="note">
              Closing this page stops the upload. To resume, drop the same folders again: files that already exist are skipped.
            </p>
          )}
        </div>
      )}
    </section>
  );
}

function titleOf({ state, files, done, skipped }: Uploads): string {
  if (state === 'paused') return `Paused: ${counted(files, 'file')}`;
  if (state === 'running') return `Uploading ${counted(files, 'file')}`;
  const sent = done - skipped;
  const there =
    skipped === 0 ? '' : sent === 0 ? `${counted(skipped, 'file')} already present` : `, ${count(skipped)} already present`;
  return sent === 0 && there !== '' ? there : `${counted(sent, 'file')} uploaded${there}`;
}

function GroupLine({ group: g, isDone }: { group: Group; isDone: boolean }) {
  const isWhole = g.done === g.files || isDone;
  const hasBegun = g.sent > 0 || g.done > 0;
  return (
    <li>
      <Mark state={isWhole ? 'ok' : hasBegun ? 'work' : 'off'} />
      <div>
        <div className="name">{g.name || 'Bucket root'}</div>
        <div className="note">
          {isWhole || !hasBegun ? counted(g.files, 'file') : `${count(g.done)} of ${counted(g.files, 'file')}`}, {bytes(g.bytes)}
          {!hasBegun && !isWhole && ', queued'}
          {g.skipped > 0 && `, ${count(g.skipped)} already present`}
        </div>
      </div>
      <span className="note">{hasBegun && percent(g.bytes === 0 ? g.done / g.files : g.sent / g.bytes)}</span>
    </li>
  );
}

function RefusedFiles({ refused }: { refused: Refused[] }) {
  const [isOpen, open] = useState(false);
  const reasons = [...new Set(refused.map(r => r.message))];
  return (
    <div>
      <Note
        state="warn"
        action={
          <button type="button" className={css.show} aria-expanded={isOpen} onClick={() => open(!isOpen)}>
            {isOpen ? 'Hide' : 'Show'}
          </button>
        }>
        <strong>
          {counted(refused.length, 'file')} could not be uploaded.
        </strong>{' '}
        {reasons[0]}
      </Note>
      {isOpen && (
        <ul className={css.refused}>
          {refused.slice(0, MostRefused).map(r => (
            <li key={r.key}>
              <span className="name-long">{r.key}</span>
              <span className="note">{r.message}</span>
            </li>
          ))}
        </ul>
      )}
    </div>
  );
}
