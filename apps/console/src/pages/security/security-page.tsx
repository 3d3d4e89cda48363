import type { ReactNode } from 'react';
import { useLocation } from 'wouter';
import { useCaller, useMay } from '../../caller/caller';
import type { Operation } from '../../caller/permissions';
import { Empty, Notice } from '../../ui/notices';
import { NotFoundPage, Page, Tabs } from '../../ui/page';
import { Acls } from './acls';
import { ExplainAccess } from './explain-access';
import { OwnPermissions } from './own-permissions';
import { Quotas } from './quotas';
import { Users } from './users';

interface View {
  readonly label: string;
  readonly path: string;
  readonly content: ReactNode;
  /** The operations on the cluster that the view needs. */
  readonly needs: readonly Operation[];
  readonly needsAuthorizer?: boolean;
}

const VIEWS: readonly View[] = [
  { label: 'Your permissions', path: '/security', content: <OwnPermissions />, needs: [] },
  { label: 'Users', path: '/security/users', content: <Users />, needs: ['DESCRIBE'] },
  { label: 'ACLs', path: '/security/acls', content: <Acls />, needs: ['DESCRIBE'], needsAuthorizer: true },
  { label: 'Quotas', path: '/security/quotas', content: <Quotas />, needs: ['DESCRIBE_CONFIGS'] },
  {
    label: 'Explain access',
    path: '/security/explain',
    content: <ExplainAccess />,
    needs: ['DESCRIBE', 'DESCRIBE_CONFIGS'],
    needsAuthorizer: true,
  },
];

export function SecurityPage(): ReactNode {
  const [location] = useLocation();
  const { authorizerEnabled } = useCaller();
  const may = useMay();
  const view = VIEWS.find(({ path }) => path === location);
  if (view === undefined) return <NotFoundPage />;
  const allowed = VIEWS.filter(({ needs }) => needs.every((operation) => may(operation, 'CLUSTER')));
  let { content } = view;
  if (!allowed.includes(view))
    content = <Empty>You need {view.needs.join(' and ')} on the cluster for this view.</Empty>;
  if (view.needsAuthorizer && !authorizerEnabled) content = <Empty>ACLs are available only with an authorizer.</Empty>;
  return (
    <Page title="Security" description="Users, access control lists (ACLs) and client quotas.">
      {!authorizerEnabled && (
        <Notice tone="warning" title="This gateway has no authorizer">
          It checks no ACLs. To enforce ACLs, set <code>authorizer.class.name</code> and <code>super.users</code> on all
          nodes.
        </Notice>
      )}
      <Tabs links={Object.fromEntries(allowed.map(({ label, path }) => [label, path]))} />
      {content}
    </Page>
  );
}
