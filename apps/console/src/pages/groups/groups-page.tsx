import type { ReactNode } from 'react';
import { Redirect, Route, Switch } from 'wouter';
import { useMay } from '../../caller/caller';
import { NotFoundPage, Page } from '../../ui/page';
import { useUrlState } from '../../ui/use-url-state';
import { GroupList, PermittedGroups } from './group-list';
import { GroupPage } from './group-page';

export function GroupsPage(): ReactNode {
  const [id] = useUrlState('id');
  const mayList = useMay()('DESCRIBE', 'CLUSTER');
  return (
    <Switch>
      <Route path="/groups">
        <Page title="Groups" description="Classic, consumer, share and streams groups, and how far behind they are.">
          {mayList ? <GroupList /> : <PermittedGroups />}
        </Page>
      </Route>
      <Route path={/^\/groups\/(?:offsets|members|configs)$/}>
        {id === '' ? <Redirect to="/groups" replace /> : <GroupPage key={id} id={id} />}
      </Route>
      <Route>
        <NotFoundPage />
      </Route>
    </Switch>
  );
}
