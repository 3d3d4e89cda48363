import type { ReactNode } from 'react';
import { useLocalPages } from '../../api/use-local-pages';
import { useCaller } from '../../caller/caller';
import { DataTable } from '../../ui/data-table';
import { Facts } from '../../ui/facts';
import { Badge } from '../../ui/notices';
import { Card } from '../../ui/page';
import { PATTERN_COLUMNS } from './pattern-columns';

/** What the gateway allows the caller. It needs no ACL. */
export function OwnPermissions(): ReactNode {
  const caller = useCaller();
  const pages = useLocalPages(caller.permissions);
  const isRestricted = caller.authorizerEnabled && !caller.superUser;
  const reason = caller.superUser ? 'you are in super.users' : 'there is no authorizer';
  return (
    <>
      <Card title="Identity">
        <Facts
          items={{
            Principal: <code>{caller.principal}</code>,
            Access: isRestricted ? 'What the ACLs allow you.' : `Everything, because ${reason}.`,
            'On the cluster': isRestricted ? badges(caller.clusterOperations) : undefined,
            'Resources without ACLs': isRestricted && caller.allowedWithoutAcl ? 'Open to everyone.' : undefined,
            Gateway: caller.readOnly ? 'Read-only: it rejects every change, whatever the ACLs allow.' : undefined,
          }}
        />
      </Card>
      {isRestricted && (
        <Card
          title="Topics, groups and transactional ids"
          description={`A more specific ACL may still deny some of these resources.${caller.nextPageToken && ' Only the first 1,000 patterns are shown.'}`}
        >
          <DataTable
            label="Your permissions"
            columns={[
              ...PATTERN_COLUMNS,
              { title: 'Operations', kind: 'text', cell: ({ operations }) => badges(operations) },
            ]}
            rowKey={({ resourceType, patternType, resourceName }) => `${resourceType} ${patternType} ${resourceName}`}
            empty="No ACL gives you access to a topic, a group or a transactional id."
            {...pages}
          />
        </Card>
      )}
    </>
  );
}

function badges(operations: readonly string[]): ReactNode {
  if (operations.length === 0) return 'No operation is allowed.';
  return (
    <span className="row">
      {operations.map((operation) => (
        <Badge key={operation} tone="info">
          {operation}
        </Badge>
      ))}
    </span>
  );
}
