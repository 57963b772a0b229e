import { useQuery } from '@tanstack/react-query';
import { ApiError } from '../../api/request';
import { tables } from '../../api/tables';
import { Page } from '../../frame/Page';
import { useMay } from '../../frame/session';
import { Empty, Failure, Loaded } from '../../parts/Answers';
import { isDenied } from '../buckets/bucket';
import { Workbench } from './Workbench';

export default function Tables() {
  const mayRead = useMay()('admin:ReadTables');
  const list = useQuery({
    queryKey: ['tables'],
    queryFn: ({ signal }) => tables.list(signal),
    // Whoever sends the first row from a terminal sees it arrive.
    refetchInterval: query => mayRead && query.state.data?.length === 0 && 3000,
  });
  const isOff = list.error instanceof ApiError && list.error.code === 'NotImplemented';
  return (
    <Page crumbs={[{ text: 'Tables' }]} isFull={!isOff && list.data !== undefined}>
      <h1 className="heard">Tables</h1>
      {isOff ? (
        <Empty title="Tables are disabled on this node.">
          Start every node with <code>--tables on</code> or <code>CAIRN_TABLES=on</code>. Tables that{' '}
          <code>cairn tables</code> serves are not shown here.
        </Empty>
      ) : isDenied(list.error) ? (
        <Failure error={list.error} needs="s3tables:GetTableData" />
      ) : (
        <Loaded query={list}>{all => <Workbench tables={all} />}</Loaded>
      )}
    </Page>
  );
}
