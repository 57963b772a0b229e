import { usePath } from '../../routes';
import { Layout } from './Layout';
import { Nodes } from './Nodes';
import { Restart } from './Restart';

/** Nodes and drives; layout and erasure code; restart and update. */
export default function Cluster() {
  switch (usePath()) {
    case '/cluster/layout':
      return <Layout />;
    case '/cluster/restart':
      return <Restart />;
    default:
      return <Nodes />;
  }
}
