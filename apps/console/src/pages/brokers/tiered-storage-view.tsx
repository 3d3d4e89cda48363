import { useQuery } from '@connectrpc/connect-query';
import { ClusterService } from '@milena/proto/admin/cluster';
import { BrokerTiering_State as State, type BrokerTiering } from '@milena/proto/admin/tiered_storage';
import type { ReactNode } from 'react';
import { BrokerLink } from '../../cluster/links';
import { formatBytes, formatCount } from '../../format/numbers';
import { formatTime } from '../../format/time';
import { DataTable, type Column } from '../../ui/data-table';
import { Stats } from '../../ui/facts';
import { Badge, Empty, Notice, UnreachableNotice } from '../../ui/notices';
import { QueryView } from '../../ui/query-view';
import { BackupCard } from './backup-card';

function stateBadge({ state }: BrokerTiering): ReactNode {
  const tone =
    state === State.AVAILABLE
      ? 'success'
      : [State.UNVERIFIED, State.WAITING, State.READ_ONLY].includes(state)
        ? 'neutral'
        : 'danger';
  return <Badge tone={tone}>{State[state]?.toLowerCase().replaceAll('_', ' ') ?? 'unknown'}</Badge>;
}

const COLUMNS: readonly Column<BrokerTiering>[] = [
  { title: 'Broker', cell: ({ brokerId = 0 }) => <BrokerLink id={brokerId} /> },
  { title: 'State', cell: stateBadge },
  { title: 'Object store', kind: 'text', cell: ({ url }) => url },
  { title: 'Tiered leaders', kind: 'number', cell: ({ leaderCount }) => formatCount(leaderCount) },
  { title: 'Upload lag', kind: 'number', cell: ({ uploadLagBytes }) => formatBytes(uploadLagBytes) },
];

/** The object store as each broker sees it, and the backup in it. */
export function TieredStorageView(): ReactNode {
  const query = useQuery(ClusterService.method.getTieredStorage, {});
  return (
    <QueryView query={query}>
      {({ brokers, unreachable, topicCount, remoteBytes, deletedTopicCount, unexplainedBytes, retentionPaused }) =>
        brokers.length + unreachable.length === 0 ? (
          <Empty>
            No broker has tiered storage. It needs <code>remote.log.storage.system.enable</code> and{' '}
            <code>remote.log.storage.url</code> on every broker.
          </Empty>
        ) : (
          <>
            <Stats
              items={{
                'Tiered topics': formatCount(topicCount),
                'In the store': formatBytes(remoteBytes),
                'Upload lag': formatBytes(
                  unreachable.length > 0
                    ? undefined
                    : brokers.reduce((sum, { uploadLagBytes }) => sum + uploadLagBytes, 0n),
                ),
                'Deleted topics with objects': formatCount(deletedTopicCount),
                Unexplained: formatBytes(unreachable.length > 0 ? undefined : unexplainedBytes),
              }}
            />
            <UnreachableNotice names={unreachable} />
            {retentionPaused && (
              <Notice tone="warning" title="A restore or a take-over has paused retention">
                Tiered topics do not shrink until you run <code>milena cluster resume-retention</code>.
              </Notice>
            )}
            <DataTable
              label="Tiered storage"
              columns={COLUMNS}
              rows={brokers}
              rowKey={({ brokerId }) => brokerId}
              empty="No broker responded."
            />
            {brokers.map((broker) => (
              <BrokerErrors key={broker.brokerId} broker={broker} />
            ))}
            {brokers.length > 0 && <BackupCard />}
          </>
        )
      }
    </QueryView>
  );
}

function BrokerErrors({ broker }: { readonly broker: BrokerTiering }): ReactNode {
  const { brokerId, errorMessage, firstErrorTime, deletionErrorMessage } = broker;
  return (
    <>
      {errorMessage !== '' && (
        <Notice
          tone="warning"
          title={`Broker ${brokerId} cannot use the object store since ${formatTime(firstErrorTime)}`}
        >
          {errorMessage}
        </Notice>
      )}
      {deletionErrorMessage !== '' && (
        <Notice tone="warning" title={`Broker ${brokerId} cannot remove the objects of deleted topics`}>
          {deletionErrorMessage}
        </Notice>
      )}
    </>
  );
}
