import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { admin } from '../../api/admin';
import { counted, time, utc } from '../../format';
import { copyText, Failure, Loading } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { Buttons, Dialog } from '../../parts/Dialog';
import { Segments, Select } from '../../parts/Field';
import { toast } from '../../parts/toasts';
import { nameOf } from './download';
import { QrCode } from './QrCode';
import { useVersions } from './Versions';
import css from './Details.module.css';

const Hour = 3600;

const exactly = (end: Date) =>
  end
    .toLocaleString('en-GB', { weekday: 'long', day: 'numeric', month: 'long', hour: '2-digit', minute: '2-digit' })
    .replace(' at ', ', ');

/** Makes a link that opens one object for whoever has it, and ends links that were made before. */
export function Share({ bucket, objectKey, onClose }: { bucket: string; objectKey: string; onClose: () => void }) {
  const client = useQueryClient();
  const queryKey = ['shares', bucket, objectKey];
  const others = useQuery({ queryKey, queryFn: () => admin.shares(bucket, objectKey) });
  const versions = useVersions(bucket, objectKey);
  const [seconds, setSeconds] = useState('86400');
  const [version, setVersion] = useState('');
  const [link, setLink] = useState<{ url: string; end: string } | null>(null);
  const [error, setError] = useState<unknown>(null);
  const [isBusy, setBusy] = useState(false);
  const [isQr, showQr] = useState(false);
  const [isListed, list] = useState(false);
  const end = new Date(link?.end ?? Date.now() + Number(seconds) * 1000);

  const create = async () => {
    setBusy(true);
    setError(null);
    try {
      setLink(await admin.share({ bucket, key: objectKey, version: version || null, seconds: Number(seconds) }));
      void client.invalidateQueries({ queryKey });
    } catch (e) {
      setError(e);
    }

    setBusy(false);
  };

  // An overwrite can replace the version `null`, and a link to it would then serve the new content.
  const old = versions.data?.filter(v => !v.isDeleteMarker && v.version !== 'null') ?? [];
  return (
    <Dialog title={`Share ${nameOf(objectKey)}`} onClose={onClose}>
      {link === null && (
        <>
          <div className={css.lasts}>
            <span>Link expires after</span>
            <Segments
              label="Link expires after"
              value={seconds}
              onChange={setSeconds}
              options={[
                { value: String(Hour), text: '1 hour' },
                { value: String(24 * Hour), text: '1 day' },
                { value: String(7 * 24 * Hour), text: '7 days' },
              ]}
            />
          </div>
          <Select
            label="Version"
            value={version}
            onChange={e => setVersion(e.target.value)}
            options={[
              { value: '', text: 'The current version when the link is opened' },
              ...old.map(v => ({ value: v.version, text: `Always the version from ${time(v.changed)}` })),
            ]}
          />
        </>
      )}
      <p>
        <strong>The link expires on {exactly(end)}.</strong>
      </p>
      {link !== null && <output className={css.link}>{link.url}</output>}
      {isQr && link !== null && <QrCode text={link.url} />}
      <p className="note">
        Anyone with the link can read this object and nothing else. The link has its own access key, so you can revoke it early.
      </p>
      {error !== null && <Failure error={error} />}
      <Buttons>
        {link === null ? (
          <Button kind="main" isBusy={isBusy} onClick={() => void create()}>
            Create link
          </Button>
        ) : (
          <>
            <Button kind="main" autoFocus onClick={() => copyText(link.url).then(() => toast('Link copied.'), setError)}>
              Copy link
            </Button>
            <Button onClick={() => showQr(!isQr)}>{isQr ? 'Hide QR code' : 'Show QR code'}</Button>
          </>
        )}
        {others.data !== undefined && others.data.length > 0 && (
          <Button kind="quiet" aria-expanded={isListed} onClick={() => list(!isListed)}>
            {counted(others.data.length, 'link')} to this object
          </Button>
        )}
      </Buttons>
      {isListed && others.isPending && <Loading rows={1} />}
      {isListed && (
        <ul className={css.shares}>
          {others.data?.map(s => (
            <li key={s.id}>
              <span>
                Expires <span title={utc(s.end)}>{time(s.end)}</span>, created {time(s.created)}
              </span>
              <Button onClick={() => void admin.endShare(s.id).then(() => client.invalidateQueries({ queryKey }), setError)}>
                Revoke
              </Button>
            </li>
          ))}
        </ul>
      )}
    </Dialog>
  );
}
