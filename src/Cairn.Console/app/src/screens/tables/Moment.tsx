import { useQuery } from '@tanstack/react-query';
import { tables } from '../../api/tables';
import { counted, time } from '../../format';
import { Select } from '../../parts/Field';
import type { Mention } from './statement';

const MostOffered = 200;

/** Chooses a snapshot of the statement's first table. The choice stands in the text, so that the statement says all. */
export function Moment({ mention, onChange }: { mention: Mention | undefined; onChange: (snapshot: string) => void }) {
  const { data } = useQuery({
    queryKey: ['tables', mention?.table],
    enabled: mention !== undefined,
    queryFn: ({ signal }) => tables.describe(mention!.table, signal),
  });
  const snapshots = [...(data?.snapshots ?? [])].sort((a, b) => Date.parse(b.time) - Date.parse(a.time)).slice(0, MostOffered);
  const options = [
    { value: '', text: 'current data' },
    ...snapshots.map(s => ({ value: s.id, text: `as of ${time(s.time)}, ${counted(s.record_count, 'row')}` })),
  ];
  const value = mention?.moment ?? '';
  if (!options.some(o => o.value === value)) options.push({ value, text: 'as set in the statement' });
  return (
    <Select
      label={`Snapshot of ${mention?.table ?? 'the table'}`}
      isBare
      disabled={mention === undefined}
      value={value}
      options={options}
      onChange={e => onChange(e.target.value)}
    />
  );
}
