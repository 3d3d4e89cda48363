import { useQuery } from '@connectrpc/connect-query';
import { BrokerService } from '@milena/proto/admin/broker';
import {
  ClusterHealth_Status as Status,
  ClusterService,
  type Cluster,
  type ClusterHealth,
} from '@milena/proto/admin/cluster';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { ThroughputCharts } from '../../charts/throughput-charts';
import { useClusterHealth } from '../../cluster/use-cluster-health';
import { formatBytes, formatCount, UNKNOWN } from '../../format/numbers';
import { Stats } from '../../ui/facts';
import { Page } from '../../ui/page';
import { diskUse } from '../brokers/disk-use';
import { QueryView } from '../../ui/query-view';
import { BusiestTopics } from './busiest-topics';
import { HealthReport } from './health-report';
import { Services } from './services';
import './overview.css';

/** To report its size, a broker visits all of its replicas. */
const SIZE_REFRESH_MS = 15_000;

/** Each part has its own query, so that a node that hangs delays only the parts that need it. */
export function OverviewPage(): ReactNode {
  const { query: health, status } = useClusterHealth();
  const cluster = useQuery(ClusterService.method.getCluster, {}).data?.cluster;
  return (
    <Page
      title="Overview"
      actions={
        cluster && (
          <span className="muted">
            Cluster <code>{cluster.clusterId}</code>
          </span>
        )
      }
    >
      <QueryView query={health}>
        {(response) => response.health && <HealthReport health={{ ...response.health, status }} />}
      </QueryView>
      <div className="overview-figures">
        <KeyFigures cluster={cluster} health={health.data?.health} status={status} />
      </div>
      <ThroughputCharts />
      <div className="overview-tables">
        <Services />
        <BusiestTopics />
      </div>
    </Page>
  );
}

interface KeyFiguresProps {
  readonly cluster: Cluster | undefined;
  readonly health: ClusterHealth | undefined;
  readonly status: Status;
}

function KeyFigures({ cluster, health, status }: KeyFiguresProps): ReactNode {
  const { data: disks } = useQuery(
    BrokerService.method.listLogDirectories,
    { parent: 'brokers/-', pageSize: 1_000 },
    { refetchInterval: SIZE_REFRESH_MS },
  );
  const isSizeKnown = disks?.nextPageToken === '' && disks.unreachable.length === 0;
  // The gateway remembers the last leader of a quorum that it has lost.
  const hasQuorum = health?.findings.every(({ code }) => code !== 'NO_ACTIVE_CONTROLLER') ?? true;
  const lastController = hasQuorum ? (cluster?.activeControllerId ?? UNKNOWN) : 'None';
  const controller = status === Status.UNSPECIFIED ? UNKNOWN : lastController;
  const brokers =
    cluster && health ? `${cluster.brokerCount - health.inactiveBrokerIds.length} of ${cluster.brokerCount}` : UNKNOWN;
  return (
    <Stats
      items={{
        'Active brokers': <Link href="/brokers">{brokers}</Link>,
        'Active controller': <Link href="/quorum">{controller}</Link>,
        Topics: (
          <Link href="/topics?internal=true" title="Including internal topics">
            {formatCount(cluster?.topicCount)}
          </Link>
        ),
        Partitions: formatCount(cluster?.partitionCount),
        'Under-replicated': formatCount(cluster && health?.underReplicatedPartitionCount),
        'Size on disk': formatBytes(isSizeKnown ? diskUse(disks.logDirectories)?.sizeBytes : undefined),
      }}
    />
  );
}
