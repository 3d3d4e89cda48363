import { TopicService, type Partition, type Topic } from '@milena/proto/admin/topic';
import type { ReactNode } from 'react';
import { usePagedList } from '../../api/use-paged-list';
import { useMay } from '../../caller/caller';
import { BrokerLink } from '../../cluster/links';
import { formatBytes, formatCount } from '../../format/numbers';
import { DataTable, type Column } from '../../ui/data-table';
import { Badge, Notice, UnreachableNotice } from '../../ui/notices';
import { QueryView } from '../../ui/query-view';

const PAGE_SIZE = 1_000;
const BADGES_MAX = 60;

/** A broker id, and the partitions that have a replica on that broker. */
type BrokerRow = readonly [id: number, partitions: readonly Partition[]];

/** Where the replicas of a topic are. A topic with more than 1,000 partitions is shown 1,000 at a time. */
export function PartitionsByBroker({ topic }: { readonly topic: Topic }): ReactNode {
  const mayDescribeCluster = useMay()('DESCRIBE', 'CLUSTER');
  const request = { parent: topic.name, includeLogs: mayDescribeCluster, pageSize: PAGE_SIZE };
  const { query, paging } = usePagedList(TopicService.method.listPartitions, request);
  return (
    <QueryView query={query}>
      {({ partitions, unreachable }) => (
        <>
          <UnreachableNotice names={unreachable} />
          {topic.partitionCount > PAGE_SIZE && (
            <Notice>
              These figures cover partitions {partitions[0]?.partitionIndex} to {partitions.at(-1)?.partitionIndex} of{' '}
              {formatCount(topic.partitionCount)}.
            </Notice>
          )}
          <DataTable
            label="Partitions by broker"
            columns={columns(mayDescribeCluster)}
            rows={byBroker(partitions)}
            rowKey={([id]) => id}
            empty="The topic has no partitions."
            {...(topic.partitionCount > PAGE_SIZE && { paging })}
          />
          <p className="row muted">
            <Badge tone="info">★ leader</Badge> <Badge>in-sync follower</Badge>
            <Badge tone="warning">! out of sync</Badge>
            {mayDescribeCluster && 'Each replica counts with the size of its leader’s log.'}
          </p>
        </>
      )}
    </QueryView>
  );
}

function byBroker(partitions: readonly Partition[]): readonly BrokerRow[] {
  const ids = [...new Set(partitions.flatMap(({ replicaIds }) => replicaIds))].sort((left, right) => left - right);
  return ids.map((id) => [id, partitions.filter(({ replicaIds }) => replicaIds.includes(id))]);
}

function columns(mayDescribeCluster: boolean): readonly Column<BrokerRow>[] {
  const size: Column<BrokerRow> = {
    title: 'Size',
    kind: 'number',
    cell: ([, all]) =>
      formatBytes(
        all.every(({ log }) => log) ? all.reduce((sum, { log }) => sum + (log?.sizeBytes ?? 0n), 0n) : undefined,
      ),
  };
  return [
    { title: 'Broker', cell: ([id]) => (mayDescribeCluster ? <BrokerLink id={id} /> : id) },
    { title: 'Partitions', kind: 'text', cell: replicaBadges },
    {
      title: 'Leaders',
      kind: 'number',
      cell: ([id, all]) => formatCount(all.filter(({ leaderId }) => leaderId === id).length),
    },
    { title: 'Replicas', kind: 'number', cell: ([, all]) => formatCount(all.length) },
    {
      title: 'Out of sync',
      kind: 'number',
      cell: ([id, all]) => formatCount(all.filter(({ isrIds }) => !isrIds.includes(id)).length),
    },
    ...(mayDescribeCluster ? [size] : []),
  ];
}

function replicaBadges([id, partitions]: BrokerRow): ReactNode {
  return (
    <div className="row topic-replicas">
      {partitions.slice(0, BADGES_MAX).map(({ partitionIndex, leaderId, isrIds }) => {
        const follower = isrIds.includes(id) ? (['neutral', ''] as const) : (['warning', '! '] as const);
        const [tone, mark] = leaderId === id ? (['info', '★ '] as const) : follower;
        return (
          <Badge key={partitionIndex} tone={tone}>
            {`${mark}${partitionIndex}`}
          </Badge>
        );
      })}
      {partitions.length > BADGES_MAX && <span className="muted">and {partitions.length - BADGES_MAX} more</span>}
    </div>
  );
}
