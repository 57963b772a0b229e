import type { Tab } from '../../frame/Page';
import { useMay } from '../../frame/session';

/** The parts of the screen that the caller may see. */
export function useTabs(): Tab[] {
  const may = useMay();
  return [
    { text: 'Nodes and drives', to: '/cluster' },
    ...(may('admin:PoolInfo') ? [{ text: 'Layout and erasure code', to: '/cluster/layout' }] : []),
    { text: 'Restart and update', to: '/cluster/restart' },
  ];
}
