import type { ReactNode } from 'react';
import { Route, Switch } from 'wouter';
import { NotFoundPage, Page, Tabs } from '../../ui/page';
import { LogView } from './log-view';
import { RecordView } from './record-view';
import { StateView } from './state-view';

const TABS = { Records: '/metadata', 'Past state': '/metadata/state' };

export function MetadataPage(): ReactNode {
  const tab = (view: ReactNode): ReactNode => (
    <Page title="Metadata log" description="Every change to the cluster, as far back as the controllers retain it.">
      <Tabs links={TABS} />
      {view}
    </Page>
  );
  return (
    <Switch>
      <Route path="/metadata">{tab(<LogView />)}</Route>
      <Route path="/metadata/state">{tab(<StateView />)}</Route>
      <Route path="/metadata/records/:offset">
        {({ offset }) => (/^\d{1,18}$/.test(offset) ? <RecordView offset={BigInt(offset)} /> : <NotFoundPage />)}
      </Route>
      <NotFoundPage />
    </Switch>
  );
}
