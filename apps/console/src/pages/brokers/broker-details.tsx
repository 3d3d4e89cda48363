import { useQuery } from '@connectrpc/connect-query';
import { BrokerListener_SecurityProtocol as Protocol, BrokerService, type Broker } from '@milena/proto/admin/broker';
import type { LogDirectory } from '@milena/proto/admin/log_directory';
import { NodeService } from '@milena/proto/admin/node';
import type { ReactNode } from 'react';
import { usePagedList } from '../../api/use-paged-list';
import { ThroughputCharts } from '../../charts/throughput-charts';
import { MachineLink } from '../../cluster/links';
import { LogLevel } from '../../cluster/log-level';
import { formatBytes, formatCount } from '../../format/numbers';
import { formatAge, formatTime } from '../../format/time';
import type { Column } from '../../ui/data-table';
import { Facts, Stats } from '../../ui/facts';
import { ListTable } from '../../ui/list-table';
import { Badge } from '../../ui/notices';
import { Card } from '../../ui/page';
import { DiskMeter } from './bars';
import { diskUse, usedFraction } from './disk-use';

const DIRECTORY_COLUMNS: readonly Column<LogDirectory>[] = [
  { title: 'Path', kind: 'text', cell: ({ path }) => <code>{path}</code> },
  {
    title: 'State',
    cell: ({ offline, stalled, cordoned }) => {
      if (offline) return <Badge tone="danger">Offline</Badge>;
      if (stalled) return <Badge tone="danger">Stalled</Badge>;
      return cordoned ? <Badge tone="warning">Cordoned</Badge> : <Badge tone="success">Online</Badge>;
    },
  },
  { title: 'Replicas', kind: 'number', cell: (row) => formatCount(row.offline ? undefined : row.replicaCount) },
  { title: 'Size', kind: 'number', cell: (row) => formatBytes(row.offline ? undefined : row.sizeBytes) },
  { title: 'Free', kind: 'number', cell: ({ freeBytes }) => formatBytes(freeBytes) },
  { title: 'Capacity', kind: 'number', cell: ({ totalBytes }) => formatBytes(totalBytes) },
  { title: 'Disk used', cell: (directory) => <DiskMeter fraction={usedFraction(directory)} /> },
];

/** The load, the disks and the process of a broker. */
export function BrokerDetails({ broker }: { readonly broker: Broker }): ReactNode {
  const list = usePagedList(BrokerService.method.listLogDirectories, {
    parent: broker.name,
    pageSize: 200,
  });
  return (
    <>
      <Stats
        items={{
          Replicas: formatCount(broker.replicaCount),
          Leaders: formatCount(broker.leaderCount),
          'Size on disk': formatBytes(diskUse(list.query.data?.logDirectories ?? [])?.sizeBytes),
          Rack: broker.rack || 'None',
        }}
      />
      <ThroughputCharts brokerId={broker.brokerId} />
      <Card title="Log directories">
        <ListTable
          list={list}
          label="Log directories"
          columns={DIRECTORY_COLUMNS}
          rows={({ logDirectories }) => logDirectories}
          rowKey={({ path }) => path}
          empty="The broker reports no log directory."
        />
      </Card>
      <Process broker={broker} />
    </>
  );
}

function Process({ broker }: { readonly broker: Broker }): ReactNode {
  const query = useQuery(NodeService.method.getNode, { name: `nodes/${broker.brokerId}` });
  // The card of the log directories already shows why a broker does not respond.
  const node = query.isError ? undefined : query.data?.node;
  return (
    <Card title="Process">
      <Facts
        items={{
          Listeners: broker.listeners.map(({ listenerName, host, port, securityProtocol }) => (
            <div key={listenerName}>
              <code>{`${host.includes(':') ? `[${host}]` : host}:${port}`}</code>{' '}
              <span className="muted">
                {Protocol[securityProtocol]}, listener {listenerName}
              </span>
            </div>
          )),
          Machine: broker.machineId === '' ? undefined : <MachineLink id={broker.machineId} />,
          Host: node?.host,
          Version: node?.version,
          Started: node && `${formatTime(node.startTime)} (${formatAge(node.startTime)})`,
          'Broker epoch': `${broker.brokerEpoch}`,
          'Log level': node && <LogLevel node={node} />,
        }}
      />
    </Card>
  );
}
