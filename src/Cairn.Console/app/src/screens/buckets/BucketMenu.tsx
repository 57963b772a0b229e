import { useState } from 'react';
import { IconDots, IconTrash } from '../../icons';
import { Menu } from '../../parts/Menu';
import { bucketSettingsPath, navigate } from '../../routes';
import { DeleteBucket } from './DeleteBucket';
import css from './Buckets.module.css';

export function BucketMenu({ bucket, onDeleted }: { bucket: string; onDeleted: () => void }) {
  const [isAsking, ask] = useState(false);
  return (
    <>
      <Menu
        label={`Actions for ${bucket}`}
        className={css.dots}
        items={[
          { text: 'Settings', onDo: () => navigate(bucketSettingsPath(bucket)) },
          { text: 'Delete', icon: <IconTrash size={18} />, isDanger: true, onDo: () => ask(true) },
        ]}>
        <IconDots size={20} />
      </Menu>
      {isAsking && <DeleteBucket bucket={bucket} onClose={() => ask(false)} onDeleted={onDeleted} />}
    </>
  );
}
