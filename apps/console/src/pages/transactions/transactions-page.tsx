import type { ReactNode } from 'react';
import { Redirect, Route, Switch } from 'wouter';
import { OpenById } from '../../cluster/open-by-id';
import { NotFoundPage, Page, Tabs } from '../../ui/page';
import { useUrlState } from '../../ui/use-url-state';
import { HangingTransactions } from './hanging-transactions';
import { TransactionList } from './transaction-list';
import { TransactionPage } from './transaction-page';

export function TransactionsPage(): ReactNode {
  const [id] = useUrlState('id');
  return (
    <Switch>
      <Route path={/^\/transactions(?:\/hanging)?$/}>
        <Page
          title="Transactions"
          description="The last transaction of each transactional id."
          actions={<OpenById label="Transactional id" path="/transactions/detail" />}
        >
          <Tabs links={{ 'Transactional ids': '/transactions', 'Hanging transactions': '/transactions/hanging' }} />
          <Route path="/transactions">
            <TransactionList />
          </Route>
          <Route path="/transactions/hanging">
            <HangingTransactions />
          </Route>
        </Page>
      </Route>
      <Route path="/transactions/detail">
        {id === '' ? <Redirect to="/transactions" replace /> : <TransactionPage key={id} id={id} />}
      </Route>
      <Route>
        <NotFoundPage />
      </Route>
    </Switch>
  );
}
