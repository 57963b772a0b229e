import { lazy, type ComponentType, type ReactNode } from 'react';
import {
  IconActivity,
  IconArchive,
  IconBucket,
  IconChartLine,
  IconHome,
  IconSettings,
  IconStack2,
  IconTable,
  IconUsers,
  IconWorld,
} from '../icons';

export interface Screen {
  /** The first segment of its addresses; empty: the overview. */
  path: string;
  name: string;
  /** `foot` stands at the bottom of the menu, without a heading. */
  group: '' | 'Data' | 'Infrastructure' | 'Monitoring' | 'foot';
  icon: ReactNode;
  /** On phones it stands behind More, so that the bar has five entries. */
  isMore?: boolean;
  /** One of these admin actions opens it; none: everybody may. */
  needs: string[];
  view: ComponentType;
}

const load = (screen: () => Promise<{ default: ComponentType }>) => lazy(screen);

/** The menu and the router. A screen is here when what it needs of the server is there. */
export const screens: Screen[] = [
  {
    path: '',
    name: 'Overview',
    group: '',
    icon: <IconHome size={20} stroke={1.6} />,
    needs: [],
    view: load(() => import('../screens/overview')),
  },
  {
    path: 'buckets',
    name: 'Buckets',
    group: 'Data',
    icon: <IconBucket size={20} stroke={1.6} />,
    needs: [],
    view: load(() => import('../screens/buckets')),
  },
  {
    path: 'tables',
    name: 'Tables',
    isMore: true,
    group: 'Data',
    icon: <IconTable size={20} stroke={1.6} />,
    // A query of objects needs only S3 permissions.
    needs: [],
    view: load(() => import('../screens/tables')),
  },
  {
    path: 'access',
    name: 'Access',
    isMore: true,
    group: 'Data',
    icon: <IconUsers size={20} stroke={1.6} />,
    needs: ['admin:ListUsers', 'admin:GetPolicy', 'admin:ListGroups', 'admin:ListServiceAccounts'],
    view: load(() => import('../screens/access')),
  },
  {
    path: 'cluster',
    name: 'Cluster',
    group: 'Infrastructure',
    icon: <IconStack2 size={20} stroke={1.6} />,
    needs: ['admin:ServerInfo'],
    view: load(() => import('../screens/cluster')),
  },
  {
    path: 'sites',
    name: 'Sites',
    isMore: true,
    group: 'Infrastructure',
    icon: <IconWorld size={20} stroke={1.6} />,
    needs: ['admin:SiteReplicationInfo'],
    view: load(() => import('../screens/sites')),
  },
  {
    path: 'backup',
    name: 'Backup',
    isMore: true,
    group: 'Infrastructure',
    icon: <IconArchive size={20} stroke={1.6} />,
    needs: ['admin:ServerInfo'],
    view: load(() => import('../screens/backup')),
  },
  {
    path: 'live',
    name: 'Live',
    group: 'Monitoring',
    icon: <IconActivity size={20} stroke={1.6} />,
    needs: ['admin:ServerTrace', 'admin:ConsoleLog'],
    view: load(() => import('../screens/live')),
  },
  {
    path: 'metrics',
    name: 'Metrics',
    isMore: true,
    group: 'Monitoring',
    icon: <IconChartLine size={20} stroke={1.6} />,
    needs: ['admin:Prometheus'],
    view: load(() => import('../screens/metrics')),
  },
  {
    path: 'settings',
    name: 'Settings',
    isMore: true,
    group: 'foot',
    icon: <IconSettings size={20} stroke={1.6} />,
    needs: ['admin:OBDInfo'],
    view: load(() => import('../screens/settings')),
  },
];

export const screenOf = (path: string): Screen | undefined => screens.find(s => s.path === (path.split('/')[1] ?? ''));
