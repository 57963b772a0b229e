import { useQuery } from '@tanstack/react-query';
import { ApiError } from '../../api/request';
import { tables } from '../../api/tables';
import { Page } from '../../frame/Page';
import { Command, Empty, Loaded } from '../../parts/Answers';
import { Workbench } from './Workbench';
import css from './Tables.module.css';

export default function Tables() {
  const list = useQuery({
    queryKey: ['tables'],
    queryFn: ({ signal }) => tables.list(signal),
    // Whoever sends the first row from a terminal sees it arrive.
    refetchInterval: query => query.state.data?.length === 0 && 3000,
  });
  const isOff = list.error instanceof ApiError && list.error.code === 'NotImplemented';
  return (
    <Page crumbs={[{ text: 'Tables' }]} isFull={!isOff && Boolean(list.data?.length)}>
      <h1 className="heard">Tables</h1>
      {isOff ? (
        <Empty title="Tables are disabled on this node.">
          Start every node with <code>--tables on</code> or <code>CAIRN_TABLES=on</code>. Tables that{' '}
          <code>cairn tables</code> serves are not shown here.
        </Empty>
      ) : (
        <Loaded query={list}>{all => (all.length === 0 ? <FirstRow /> : <Workbench tables={all} />)}</Loaded>
      )}
    </Page>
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
      Writing the first row creates a table with a column for each field. Run this command on the node's machine, with the
      node's environment variables. If the node has API keys configured, use one of those.
    </Empty>
  );
}
