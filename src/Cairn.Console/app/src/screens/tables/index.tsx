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
        <Empty title="Tables are switched off on this node.">
          Start it with <code>--tables on</code> or <code>CAIRN_TABLES=on</code>, and in a cluster all other nodes too. Tables that{' '}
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
    <Empty title="There is no table yet." action={<div className={css.first}>{!nodes.isPending && <Command>{line}</Command>}</div>}>
      The first row makes a table, with a column for each field. Run this where the node runs, with its environment. If the node was
      given API keys, take one of those.
    </Empty>
  );
}
