import { timestampMs } from '@bufbuild/protobuf/wkt';
import { NodeService, type Node } from '@milena/proto/admin/node';
import type { ReactNode } from 'react';
import { usePagedList } from '../../api/use-paged-list';
import { BrokerLink } from '../../cluster/links';
import { LogLevel } from '../../cluster/log-level';
import { ROLE_LABELS } from '../../cluster/node-label';
import { formatDuration, formatTime } from '../../format/time';
import { DataTable, type Column } from '../../ui/data-table';
import { Badge } from '../../ui/notices';
import { Card } from '../../ui/page';
import { QueryView } from '../../ui/query-view';

/** `node` is missing if the process did not respond. */
interface Service {
  readonly id: number;
  readonly roles: readonly string[];
  readonly node?: Node;
  /** When the gateway listed the process. The uptime must not grow while the list is stale. */
  readonly listedMs?: number;
}

const COLUMNS: readonly Column<Service>[] = [
  { title: 'Node', cell: ({ id, node }) => (node?.roles.includes('broker') ? <BrokerLink id={id} /> : id) },
  {
    title: 'Role',
    cell: ({ roles, node }) => (
      <>
        {roles.map((role) => ROLE_LABELS.get(role) ?? role).join(', ')}{' '}
        {node === undefined && <Badge tone="danger">Not responding</Badge>}
      </>
    ),
  },
  {
    title: 'Host',
    cell: ({ node }) => (
      <span className="overview-name" title={node?.host}>
        {node?.host}
      </span>
    ),
  },
  { title: 'Version', cell: ({ node }) => node?.version },
  {
    title: 'Uptime',
    kind: 'number',
    cell: ({ node, listedMs = 0 }) =>
      node?.startTime && (
        <span title={`Started ${formatTime(node.startTime)}`}>
          {formatDuration(listedMs - timestampMs(node.startTime))}
        </span>
      ),
  },
  { title: 'Log level', cell: ({ node }) => node && <LogLevel node={node} /> },
];

/** The running processes of all roles. Those that do not respond come first. */
export function Services(): ReactNode {
  const { query, paging } = usePagedList(NodeService.method.listNodes, {});
  return (
    <Card title="Services">
      <QueryView query={query}>
        {({ nodes, unreachableNodes }) => (
          <DataTable<Service>
            label="Services"
            columns={COLUMNS}
            rows={[
              ...(paging.previous === undefined ? unreachableNodes : []).map(({ nodeId = 0, roles }) => ({
                id: nodeId,
                roles,
              })),
              ...nodes.map((node) => ({
                id: node.nodeId ?? 0,
                roles: node.roles,
                node,
                listedMs: query.dataUpdatedAt,
              })),
            ]}
            rowKey={({ id }) => id}
            empty="No process responded."
            paging={paging}
          />
        )}
      </QueryView>
    </Card>
  );
}
