import type { BucketReport } from '../../api/types';
import { bytes, count } from '../../format';
import { Link } from '../../parts/Button';
import { Panel } from '../../parts/Panel';
import { Table } from '../../parts/Table';
import { objectsPath } from '../../routes';
import { useBucketReports } from '../../store/usage';
import { Growth } from '../buckets/Figures';

const Most = 4;

export function Changed() {
  const changed = [...(useBucketReports().data?.byName.values() ?? [])].filter(b => b.usage && b.growth);
  if (changed.length === 0) return null;
  return (
    <Panel title="Buckets that changed most in 30 days" note={<Link to="/buckets">All buckets</Link>} isFlush>
      <Table<BucketReport>
        label="Buckets that changed most"
        rows={changed.sort((a, b) => Math.abs(b.growth!) - Math.abs(a.growth!)).slice(0, Most)}
        rowKey={b => b.name}
        columns={[
          { name: 'Bucket', cell: b => <Link to={objectsPath(b.name)}>{b.name}</Link> },
          { name: 'Size', isNumber: true, cell: b => bytes(b.usage!.size) },
          { name: 'Objects', isNumber: true, cell: b => count(b.usage!.objects) },
          { name: '30 days', width: '180px', cell: b => <Growth sizes={b.sizes} growth={b.growth!} /> },
        ]}
      />
    </Panel>
  );
}
