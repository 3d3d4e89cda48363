import type { ReactNode } from 'react';
import { Route, Switch } from 'wouter';
import { NotFoundPage } from '../../ui/page';
import { TopicList } from './topic-list';
import { TopicView } from './topic-view';
import './topics.css';

export function TopicsPage(): ReactNode {
  return (
    <Switch>
      <Route path="/topics" component={TopicList} />
      <Route path="/topics/:topic/:view?">
        {({ topic, view }) => <TopicView key={topic} topic={topic} view={view} />}
      </Route>
      <Route component={NotFoundPage} />
    </Switch>
  );
}
