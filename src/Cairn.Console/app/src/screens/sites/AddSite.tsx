import type { Site } from '../../api/sites';
import { Command } from '../../parts/Answers';
import { Dialog } from '../../parts/Dialog';
import css from './Sites.module.css';

const settings = (name: string, seed?: string) =>
  [
    'CAIRN_FEDERATION=on',
    `CAIRN_SITE=${name}`,
    `CAIRN_SITE_ADDRESS=${name}.example.com:9001`,
    ...(seed === undefined ? [] : [`CAIRN_SITE_SEEDS=${seed}`]),
  ].join('\n');

/** A site joins by how its nodes are started: only who can start them knows the secret. */
export function AddSite({ own, onClose }: { own: Site | null; onClose: () => void }) {
  return (
    <Dialog title="Add a site" onClose={onClose} isWide>
      <div className={css.stack}>
        {own === null && (
          <>
            <p>Restart the nodes of this store with a site name and an address that other sites can reach:</p>
            <Command>{settings('first')}</Command>
          </>
        )}
        <p>Start another store with its own name and address:</p>
        <Command>{settings('second', own?.address ?? 'first.example.com:9001')}</Command>
        <p>
          Give all sites the same <code>CAIRN_SITE_SECRET</code>, or the same root credential, and the same master keys. The new site
          copies buckets, objects and users automatically, and appears here within seconds.
        </p>
      </div>
    </Dialog>
  );
}
