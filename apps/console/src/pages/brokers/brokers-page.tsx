import type { ReactNode } from 'react';
import { Route, Switch } from 'wouter';
import { ThroughputCharts } from '../../charts/throughput-charts';
import { ConfigTable } from '../../cluster/config-table';
import { NotFoundPage, Page, Tabs } from '../../ui/page';
import { BalanceView } from './balance-view';
import { BrokerList } from './broker-list';
import { BrokerPage } from './broker-page';
import { ElectLeadersButton } from './elect-leaders-button';
import { MachinePage } from './machine-page';
import { TieredStorageView } from './tiered-storage-view';
import './brokers.css';

const TABS = {
  Brokers: '/brokers',
  Balance: '/brokers/balance',
  'Tiered storage': '/brokers/tiered-storage',
  'Default configs': '/brokers/default',
};

export function BrokersPage(): ReactNode {
  const tab = (view: ReactNode): ReactNode => (
    <Page title="Brokers" actions={<ElectLeadersButton />}>
      <Tabs links={TABS} />
      {view}
    </Page>
  );
  return (
    <Switch>
      <Route path="/brokers">
        {tab(
          <>
            <BrokerList filter="" empty="No broker has registered yet. A broker appears here when it starts." />
            <ThroughputCharts />
          </>,
        )}
      </Route>
      <Route path="/brokers/machine" component={MachinePage} />
      <Route path="/brokers/balance">{tab(<BalanceView />)}</Route>
      <Route path="/brokers/tiered-storage">{tab(<TieredStorageView />)}</Route>
      <Route path="/brokers/default">
        {tab(
          <>
            <p className="muted">
              A dynamic default applies to every broker that has no dynamic value of its own. It overrides the brokers’
              properties files.
            </p>
            <ConfigTable kind="brokers" id="default" />
          </>,
        )}
      </Route>
      <Route path={/^\/brokers\/(?<id>\d+)(?:\/(?<view>replicas|configs))?$/}>
        {({ id = '', view }) => <BrokerPage key={id} id={id} view={view} />}
      </Route>
      <Route component={NotFoundPage} />
    </Switch>
  );
}
