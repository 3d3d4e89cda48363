import { useQuery } from '@connectrpc/connect-query';
import { NodeService } from '@milena/proto/admin/node';
import type { ReactNode } from 'react';
import { Route, Switch } from 'wouter';
import { Notice } from '../../ui/notices';
import { NotFoundPage, Page, Tabs } from '../../ui/page';
import { useUrlState } from '../../ui/use-url-state';
import { MigrationView } from './migration-view';
import { SessionsView } from './sessions-view';
import { ZnodeDetails } from './znode-details';
import { ZnodeTree } from './znode-tree';
import './zookeeper.css';

const TABS = { Znodes: '/zookeeper', Sessions: '/zookeeper/sessions', Migration: '/zookeeper/migration' };

export function ZookeeperPage(): ReactNode {
  const tab = (view: ReactNode, { needsShim }: { readonly needsShim: boolean }): ReactNode => (
    <Page
      title="ZooKeeper"
      description="What ZooKeeper clients store through the shims, and the migration from ZooKeeper mode."
    >
      <Tabs links={TABS} />
      {needsShim && <MissingShimNotice />}
      {view}
    </Page>
  );
  return (
    <Switch>
      <Route path="/zookeeper">{tab(<ZnodesView />, { needsShim: true })}</Route>
      <Route path="/zookeeper/sessions">{tab(<SessionsView />, { needsShim: true })}</Route>
      <Route path="/zookeeper/migration">{tab(<MigrationView />, { needsShim: false })}</Route>
      <NotFoundPage />
    </Switch>
  );
}

function ZnodesView(): ReactNode {
  const [path, setPath] = useUrlState('path', '/');
  return (
    <div className="znodes">
      <ZnodeTree selected={path} onSelect={setPath} />
      <ZnodeDetails key={path} path={path} />
    </div>
  );
}

function MissingShimNotice(): ReactNode {
  const { data } = useQuery(NodeService.method.listNodes, { filter: 'roles:zookeeper', pageSize: 1 });
  return (
    data?.nodes.length === 0 && (
      <Notice title="No ZooKeeper shim is running">
        ZooKeeper clients cannot connect. To serve them, start a node with <code>zookeeper</code> in its{' '}
        <code>process.roles</code>. Existing znodes stay in the metadata log.
      </Notice>
    )
  );
}
