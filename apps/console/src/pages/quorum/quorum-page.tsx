import type { ReactNode } from 'react';
import { Route, Switch } from 'wouter';
import { NotFoundPage, Page } from '../../ui/page';
import { QuorumState } from './quorum-state';
import { QuorumTimeline } from './quorum-timeline';
import './quorum.css';

export function QuorumPage(): ReactNode {
  return (
    <Switch>
      <Route path="/quorum">
        <Page title="Quorum" description="The controllers elect a leader, and replicate its metadata log with Raft.">
          <QuorumState />
          <QuorumTimeline />
        </Page>
      </Route>
      <NotFoundPage />
    </Switch>
  );
}
