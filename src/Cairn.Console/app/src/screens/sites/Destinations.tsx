import { useQuery } from '@tanstack/react-query';
import { sites, type Other, type SharedBucket } from '../../api/sites';
import { count, names } from '../../format';
import { Loaded } from '../../parts/Answers';
import { StateWord } from '../../parts/State';
import { Table } from '../../parts/Table';
import { standing } from './verdict';

/** Buckets that go the same way share a row. */
function group(buckets: SharedBucket[]): SharedBucket[][] {
  const ways = new Map<string, SharedBucket[]>();
  for (const bucket of buckets) {
    const way = `${bucket.is_filtered} ${bucket.sites.join()}`;
    ways.set(way, [...(ways.get(way) ?? []), bucket]);
  }

  return [...ways.values()];
}

/** Which buckets this site sends to which other one. */
export function Destinations({ others }: { others: Other[] }) {
  const shared = useQuery({ queryKey: ['sites', 'buckets'], queryFn: ({ signal }) => sites.buckets(signal), refetchInterval: 5_000 });
  const columns = [
    { name: 'Buckets', cell: (row: SharedBucket[]) => <strong>{names(row.map(bucket => bucket.name), 6)}</strong> },
    ...others.map(site => ({
      name: site.node_id,
      cell: ([bucket]: SharedBucket[]) =>
        bucket!.sites.includes(site.id) ? (
          <StateWord state={standing(site).state}>
            {bucket!.is_filtered ? 'some objects' : 'all objects'}, {standing(site).text}
          </StateWord>
        ) : (
          'not replicated'
        ),
    })),
  ];

  return (
    <Loaded query={shared} rows={1}>
      {({ buckets, next }) =>
        buckets.length > 0 && (
          <>
            <Table<SharedBucket[]> label="Replication destinations" rows={group(buckets)} rowKey={row => row[0]!.name} columns={columns} />
            {next !== null && <p className="note">Showing the first {count(buckets.length)} buckets.</p>}
          </>
        )
      }
    </Loaded>
  );
}
