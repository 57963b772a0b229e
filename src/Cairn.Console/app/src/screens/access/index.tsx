import type { ReactNode } from 'react';
import { Page } from '../../frame/Page';
import { useMay } from '../../frame/session';
import { Empty } from '../../parts/Answers';
import { usePath } from '../../routes';
import { Groups } from './Groups';
import { Keys } from './Keys';
import { OpenId } from './OpenId';
import { Policies } from './Policies';
import { Roles } from './Roles';
import { Users } from './Users';

const Parts: { text: string; to: string; needs: string; view: () => ReactNode }[] = [
  { text: 'Policies', to: '/access', needs: 'admin:GetPolicy', view: Policies },
  { text: 'Users', to: '/access/users', needs: 'admin:ListUsers', view: Users },
  { text: 'Groups', to: '/access/groups', needs: 'admin:ListGroups', view: Groups },
  { text: 'Roles', to: '/access/roles', needs: 'admin:ListUsers', view: Roles },
  { text: 'Access keys', to: '/access/keys', needs: 'admin:ListServiceAccounts', view: Keys },
  { text: 'OpenID', to: '/access/sign-in', needs: 'admin:OBDInfo', view: OpenId },
];

export default function Access() {
  const path = usePath().replace(/\/$/, '');
  const may = useMay();
  const open = Parts.filter(p => may(p.needs));
  const part = open.find(p => p.to === path) ?? (path === '/access' ? open[0] : undefined);
  return (
    <Page crumbs={[{ text: 'Access' }]} tabs={open} isFull>
      {part === undefined ? <Empty title="This page does not exist, or you lack permission to view it." /> : <part.view />}
    </Page>
  );
}
