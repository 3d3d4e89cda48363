import { TopicService, type Partition, type Topic } from '@milena/proto/admin/topic';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { usePagedList } from '../../api/use-paged-list';
import { useMay } from '../../caller/caller';
import { BrokerLink } from '../../cluster/links';
import { WhyButton } from '../../cluster/why-button';
import { formatBytes, UNKNOWN } from '../../format/numbers';
import { ActionButton } from '../../ui/action';
import type { Column } from '../../ui/data-table';
import { ListTable } from '../../ui/list-table';
import { Badge } from '../../ui/notices';
import { useOrderBy } from '../../ui/use-order-by';
import { AddPartitionsForm, ElectLeadersForm, ReplicationFactorForm } from './topic-forms';

export function PartitionList({ topic }: { readonly topic: Topic }): ReactNode {
  const may = useMay();
  const columns = partitionColumns(topic, may('DESCRIBE', 'CLUSTER'));
  const orderBy = useOrderBy(columns, 'partition_index');
  const request = { parent: topic.name, includeLogs: true, orderBy: orderBy[0] };
  const list = usePagedList(TopicService.method.listPartitions, request);
  const mayAdd = may('ALTER', 'TOPIC', topic.name.slice('topics/'.length)) && !topic.internal;
  return (
    <>
      <div className="row topic-actions">
        <ActionButton label="Add partitions" isAllowed={mayAdd}>
          <AddPartitionsForm topic={topic} />
        </ActionButton>
        <ActionButton label="Change replication factor" isAllowed={may('ALTER', 'CLUSTER')}>
          <ReplicationFactorForm topic={topic} />
        </ActionButton>
        <ActionButton label="Elect preferred leaders" isAllowed={may('ALTER', 'CLUSTER')}>
          <ElectLeadersForm topic={topic} />
        </ActionButton>
      </div>
      <ListTable
        list={list}
        label="Partitions"
        columns={columns}
        rows={({ partitions }) => partitions}
        rowKey={({ partitionIndex }) => partitionIndex}
        empty="The topic has no partitions."
        orderBy={orderBy}
      />
    </>
  );
}

function partitionColumns(topic: Topic, mayDescribeCluster: boolean): readonly Column<Partition>[] {
  const leader = ({ name, leaderId }: Partition): ReactNode => (
    <>
      {leaderId === undefined ? 'none' : mayDescribeCluster ? <BrokerLink id={leaderId} /> : leaderId}{' '}
      <WhyButton resource={name} />
    </>
  );
  const size: Column<Partition> = {
    title: topic.tiered ? 'Local size' : 'Size',
    kind: 'number',
    cell: ({ log }) => formatBytes(log?.sizeBytes),
  };
  return [
    {
      title: 'Partition',
      sortField: 'partition_index',
      cell: ({ partitionIndex }) => <Link href={`/${topic.name}?partition=${partitionIndex}`}>{partitionIndex}</Link>,
    },
    { title: 'State', cell: stateBadge },
    { title: 'Leader', sortField: 'leader_id', cell: leader },
    { title: 'Replicas', cell: ({ replicaIds }) => replicaIds.join(', ') },
    {
      title: 'ISR',
      cell: ({ isrIds, elrIds }) => isrIds.join(', ') + (elrIds.length > 0 ? ` (ELR ${elrIds.join(', ')})` : ''),
    },
    { title: 'Start offset', kind: 'number', cell: ({ log }) => `${log?.logStartOffset ?? UNKNOWN}` },
    { title: 'High watermark', kind: 'number', cell: ({ log }) => `${log?.highWatermark ?? UNKNOWN}` },
    ...(mayDescribeCluster ? [size] : []),
  ];
}

function stateBadge({ leaderId, replicaIds, isrIds, addingReplicaIds, removingReplicaIds }: Partition): ReactNode {
  if (leaderId === undefined) return <Badge tone="danger">offline</Badge>;
  if (replicaIds.some((id) => !isrIds.includes(id) && !addingReplicaIds.includes(id)))
    return <Badge tone="warning">under-replicated</Badge>;
  if (addingReplicaIds.length + removingReplicaIds.length > 0) return <Badge tone="info">reassigning</Badge>;
  return leaderId === replicaIds[0] ? <Badge tone="success">in sync</Badge> : <Badge>leader not preferred</Badge>;
}
