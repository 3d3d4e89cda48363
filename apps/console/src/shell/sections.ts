import { lazy, type ComponentType } from 'react';
import type { HELP_BY_SECTION } from '../help/manual-pages';

/** An entry of the navigation. Its page handles `path` and every path below it. */
interface Section {
  readonly path: keyof typeof HELP_BY_SECTION;
  readonly label: string;
  /** An SVG path in a box of 24 by 24. */
  readonly icon: string;
  /** Whether everything on the page needs DESCRIBE on the cluster. */
  readonly describesCluster: boolean;
  readonly page: ComponentType;
  readonly load: () => Promise<unknown>;
}

const lazyPage = (load: () => Promise<ComponentType>): Pick<Section, 'page' | 'load'> => ({
  page: lazy(async () => ({ default: await load() })),
  load,
});

export const SECTIONS: readonly Section[] = [
  {
    path: '/',
    label: 'Overview',
    icon: 'M3 12h4l3-8 4 16 3-8h4',
    describesCluster: true,
    ...lazyPage(async () => (await import('../pages/overview/overview-page')).OverviewPage),
  },
  {
    path: '/quorum',
    label: 'Quorum',
    icon: 'M12 3a2.5 2.5 0 1 0 0 5 2.5 2.5 0 0 0 0-5M5.5 16a2.5 2.5 0 1 0 0 5 2.5 2.5 0 0 0 0-5m13 0a2.5 2.5 0 1 0 0 5 2.5 2.5 0 0 0 0-5M10.7 8 6.8 16m6.5-8 3.9 8M8 18.5h8',
    describesCluster: true,
    ...lazyPage(async () => (await import('../pages/quorum/quorum-page')).QuorumPage),
  },
  {
    path: '/brokers',
    label: 'Brokers',
    icon: 'M4 4h16v7H4zm0 9h16v7H4zm3.5-5.5h.1m-.1 9h.1',
    describesCluster: true,
    ...lazyPage(async () => (await import('../pages/brokers/brokers-page')).BrokersPage),
  },
  {
    path: '/topics',
    label: 'Topics',
    icon: 'm12 3 9 5-9 5-9-5zm-9 9 9 5 9-5M3 16l9 5 9-5',
    describesCluster: false,
    ...lazyPage(async () => (await import('../pages/topics/topics-page')).TopicsPage),
  },
  {
    path: '/schemas',
    label: 'Schemas',
    icon: 'M9 4C7 4 6.5 5 6.5 6.5v3C6.5 11 5.5 12 4 12c1.5 0 2.5 1 2.5 2.5v3C6.5 19 7 20 9 20m6-16c2 0 2.5 1 2.5 2.5v3c0 1.5 1 2.5 2.5 2.5-1.5 0-2.5 1-2.5 2.5v3c0 1.5-.5 2.5-2.5 2.5',
    describesCluster: false,
    ...lazyPage(async () => (await import('../pages/schemas/schemas-page')).SchemasPage),
  },
  {
    path: '/groups',
    label: 'Groups',
    icon: 'M9 4a3.5 3.5 0 1 0 0 7 3.5 3.5 0 0 0 0-7M3 20a6 6 0 0 1 12 0m1-15.5a3.5 3.5 0 0 1 0 6m2 4.3a6 6 0 0 1 3 5.2',
    describesCluster: false,
    ...lazyPage(async () => (await import('../pages/groups/groups-page')).GroupsPage),
  },
  {
    path: '/transactions',
    label: 'Transactions',
    icon: 'M4 8h15l-4-4m5 12H5l4 4',
    describesCluster: false,
    ...lazyPage(async () => (await import('../pages/transactions/transactions-page')).TransactionsPage),
  },
  {
    path: '/mirrors',
    label: 'Mirrors',
    icon: 'M12 3v18M8 7 3 17h5zm8 0 5 10h-5z',
    describesCluster: true,
    ...lazyPage(async () => (await import('../pages/mirrors/mirrors-page')).MirrorsPage),
  },
  {
    path: '/metadata',
    label: 'Metadata log',
    icon: 'M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18m0 4v5l3 2',
    describesCluster: true,
    ...lazyPage(async () => (await import('../pages/metadata/metadata-page')).MetadataPage),
  },
  {
    path: '/zookeeper',
    label: 'ZooKeeper',
    icon: 'M4 3h6v5H4zm3 5v11h7m-7-7h7m0-2h6v4h-6zm0 7h6v4h-6z',
    describesCluster: true,
    ...lazyPage(async () => (await import('../pages/zookeeper/zookeeper-page')).ZookeeperPage),
  },
  {
    path: '/security',
    label: 'Security',
    icon: 'm12 3 8 3v6c0 4-3 7.5-8 9-5-1.5-8-5-8-9V6zm-3 9 2 2 4-4',
    describesCluster: false,
    ...lazyPage(async () => (await import('../pages/security/security-page')).SecurityPage),
  },
];

/** Loads the code of every page. A page that fails to load reports that when it is opened. */
export function preloadPages(): void {
  void Promise.allSettled(SECTIONS.map(({ load }) => load()));
}
