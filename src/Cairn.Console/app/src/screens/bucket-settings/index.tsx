import { useQueryClient } from '@tanstack/react-query';
import { useEffect, useState, type ReactNode } from 'react';
import { bytes } from '../../format';
import { Page } from '../../frame/Page';
import { Failure } from '../../parts/Answers';
import { Button } from '../../parts/Button';
import { SideNav } from '../../parts/SideNav';
import { bucketSettingsPath, navigate, usePath, useValues } from '../../routes';
import { useBucketReports } from '../../store/usage';
import { bucketTabs, useIsPublic, useVersioning } from '../buckets/bucket';
import { DeleteBucket } from '../buckets/DeleteBucket';
import { BucketTags } from './BucketTags';
import { Cors } from './Cors';
import { Encryption, useEncryption } from './Encryption';
import { Events } from './Events';
import { Inventory } from './Inventory';
import { Lifecycle } from './Lifecycle';
import { Locks, useLocks } from './Locks';
import { useEventRules } from './notification';
import { Quota } from './Quota';
import { Readers } from './Readers';
import { useInventory } from './useInventory';
import { useRules } from './useRules';
import { Versions } from './Versions';
import { Website } from './Website';
import css from './Settings.module.css';

/** One section for each matter; each is saved by itself. */
export default function BucketSettings({ bucket }: { bucket: string }) {
  const path = usePath();
  const [values] = useValues();
  const client = useQueryClient();
  const [isDeleting, askDelete] = useState(false);
  const part = values.get('part') ?? 'versions';
  const versioning = useVersioning(bucket);
  const rules = useRules(bucket).data?.rules;
  const locks = useLocks(bucket);
  const encryption = useEncryption(bucket);
  const isPublic = useIsPublic(bucket);
  const report = useBucketReports(bucket).data?.byName.get(bucket);
  const events = useEventRules(bucket).data;
  const inventory = useInventory(bucket).data;

  const sections: { id: string; title: string; about: string; now?: ReactNode; content: ReactNode }[] = [
    {
      id: 'versions',
      title: 'Versioning',
      about: 'Keep old versions, so that you can restore overwritten or deleted objects.',
      now: versioning.data && { Enabled: 'on', Suspended: 'suspended', Off: 'off' }[versioning.data],
      content: <Versions bucket={bucket} />,
    },
    {
      id: 'lifecycle',
      title: 'Lifecycle',
      about: 'Delete objects automatically after a set time.',
      now: rules && (rules.length === 0 ? 'none' : rules.length === 1 ? '1 rule' : `${rules.length} rules`),
      content: <Lifecycle bucket={bucket} />,
    },
    {
      id: 'locks',
      title: 'Object Lock',
      about: 'Protect object versions from deletion for a retention period.',
      now: locks.data === undefined ? undefined : locks.data === null ? 'off' : 'on',
      content: <Locks bucket={bucket} />,
    },
    {
      id: 'quota',
      title: 'Quota',
      about: 'Writes that exceed the quota are rejected.',
      now: report?.quota ? bytes(report.quota) : report?.usage && 'none',
      content: <Quota bucket={bucket} />,
    },
    {
      id: 'encryption',
      title: 'Encryption',
      about: 'Default server-side encryption for new objects.',
      now: encryption.data === undefined ? undefined : encryption.data === null ? 'off' : 'on',
      content: <Encryption bucket={bucket} />,
    },
    {
      id: 'readers',
      title: 'Permissions',
      about: 'Public access and the bucket policy. User policies also apply.',
      now: isPublic.data === undefined ? undefined : isPublic.data ? 'public' : 'private',
      content: <Readers bucket={bucket} />,
    },
    {
      id: 'events',
      title: 'Events',
      about: 'Notify a webhook when objects are created or deleted.',
      now: events && (events.length || 'none'),
      content: <Events bucket={bucket} />,
    },
    {
      id: 'inventory',
      title: 'Inventory',
      about: 'List the objects and their changes in tables, for SQL and fast search.',
      now: inventory === null ? 'off' : inventory && 'on',
      content: <Inventory bucket={bucket} />,
    },
    { id: 'tags', title: 'Tags', about: 'Key-value pairs for applications and billing.', content: <BucketTags bucket={bucket} /> },
    {
      id: 'cors',
      title: 'CORS',
      about: 'Choose which websites can access the bucket from a browser.',
      content: <Cors bucket={bucket} />,
    },
    { id: 'website', title: 'Website', about: 'Serve the bucket as a static website.', content: <Website bucket={bucket} /> },
    {
      id: 'delete',
      title: 'Delete',
      about: 'Delete the bucket with all its objects and versions.',
      content: (
        <div>
          <Button onClick={() => askDelete(true)}>Delete this bucket</Button>
        </div>
      ),
    },
  ];

  useEffect(() => {
    if (values.has('part')) document.getElementById(part)?.scrollIntoView();
  }, [part]);

  return (
    <Page crumbs={[{ text: 'Buckets', to: '/buckets' }, { text: bucket }]} tabs={bucketTabs(bucket, path)}>
      {versioning.isError ? (
        <Failure error={versioning.error} retry={() => void versioning.refetch()} />
      ) : (
        <div className={css.page}>
          <h1 className="heard">Settings of {bucket}</h1>
          <SideNav
            label="Settings"
            className={css.menu}
            items={sections.map(s => ({
              to: `${bucketSettingsPath(bucket)}?part=${s.id}`,
              text: s.title,
              note: s.now,
              isOpen: s.id === part,
            }))}
          />
          <div className={css.sections}>
            {sections.map(s => (
              <section key={s.id} id={s.id} aria-labelledby={`${s.id}-title`}>
                <header>
                  <h2 id={`${s.id}-title`}>{s.title}</h2>
                  <p>{s.about}</p>
                </header>
                <div className={css.content}>{s.content}</div>
              </section>
            ))}
          </div>
        </div>
      )}
      {isDeleting && (
        <DeleteBucket
          bucket={bucket}
          onClose={() => askDelete(false)}
          onDeleted={() => {
            void client.invalidateQueries({ queryKey: ['buckets'] });
            navigate('/buckets');
          }}
        />
      )}
    </Page>
  );
}
