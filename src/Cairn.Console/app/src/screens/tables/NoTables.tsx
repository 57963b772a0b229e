import { useQuery } from '@tanstack/react-query';
import { tables } from '../../api/tables';
import { useMay } from '../../frame/session';
import { Command, Empty } from '../../parts/Answers';
import css from './Tables.module.css';

export function NoTables() {
  const may = useMay();
  if (may('admin:ReadTables') && may('admin:WriteTables')) return <FirstRow />;
  return (
    <Empty title="There are no tables that you may read.">
      Reading a table requires the permission <code>s3tables:GetTableData</code>. You can query the objects that you may read, as in{' '}
      <code>SELECT * FROM 's3://bucket/file.csv'</code>.
    </Empty>
  );
}

function FirstRow() {
  const nodes = useQuery({ queryKey: ['table nodes'], queryFn: ({ signal }) => tables.nodes(signal) });
  const port = nodes.data?.find(n => n.status === 'running')?.address.match(/:(\d+)$/)?.[1] ?? '8081';
  const line = [
    `curl ${location.protocol}//${location.hostname}:${port}/v1/data`,
    '-H "X-API-Key: $(cairn tables key)"',
    `-d '{"table": "weather",\n       "payload": {"city": "Oslo", "celsius": 4.5}}'`,
  ].join(' \\\n  ');
  return (
    <Empty title="There are no tables yet." action={<div className={css.first}>{!nodes.isPending && <Command>{line}</Command>}</div>}>
      Drop a CSV, JSON, Excel or Parquet file here to create one. Writing a row also creates a table: run this command on the
      node's machine, with the node's environment variables. If the node has API keys configured, use one of those.
    </Empty>
  );
}
