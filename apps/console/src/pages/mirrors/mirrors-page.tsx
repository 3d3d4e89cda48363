import type { ReactNode } from 'react';
import { Route, Switch } from 'wouter';
import { NotFoundPage } from '../../ui/page';
import { LinkList } from './link-list';
import { LinkPage } from './link-page';
import { MirrorTopicPage } from './mirror-topic-page';

export function MirrorsPage(): ReactNode {
  return (
    <Switch>
      <Route path="/mirrors" component={LinkList} />
      <Route path="/mirrors/:link">{({ link }) => <LinkPage key={link} link={link} />}</Route>
      <Route path="/mirrors/:link/:topic">
        {({ link, topic }) => <MirrorTopicPage key={`${link}/${topic}`} link={link} topic={topic} />}
      </Route>
      <Route component={NotFoundPage} />
    </Switch>
  );
}
