import type {
  MetadataImage,
  MetadataRecord,
  PartitionChangeRecord,
  PartitionRecord,
  PartitionState,
} from '@milena/metadata';
import type { PushedRecord } from './push-request';

/**
 * Order in which pushed records can be replayed. One change may delete a topic and re-create it under the same name.
 */
const ORDER: readonly PushedRecord['type'][] = [
  'RemoveTopicRecord',
  'UnregisterBrokerRecord',
  'RegisterBrokerRecord',
  'FeatureLevelRecord',
  'TopicRecord',
  'PartitionRecord',
  'ConfigRecord',
];

/**
 * Sorts the records of one change into replay order; partitions are sorted by topic id and index. Quotas, SCRAM
 * credentials and ACLs come last and retain their order, because one change may delete an ACL and create it again.
 */
export function inLogOrder(records: readonly PushedRecord[]): readonly PushedRecord[] {
  const sorted = ORDER.flatMap((type) => {
    const ofType = records.filter((record) => record.type === type);
    return type === 'PartitionRecord' ? (ofType as PartitionRecord[]).sort(byTopicPartition) : ofType;
  });
  return [...sorted, ...records.filter(({ type }) => !ORDER.includes(type))];
}

function byTopicPartition(left: PartitionRecord, right: PartitionRecord): number {
  if (left.topicId !== right.topicId) return left.topicId < right.topicId ? -1 : 1;
  return left.partitionId - right.partitionId;
}

/**
 * Converts pushed records into the metadata records to replay on `image`. Records that are already applied are skipped,
 * so deleting a topic does not affect a re-created topic of the same name.
 */
export function* changeRecords(image: MetadataImage, pushed: readonly PushedRecord[]): Iterable<MetadataRecord> {
  for (const record of inLogOrder(pushed)) {
    if (record.type === 'PartitionRecord') {
      const before = image.partition(record.topicId, record.partitionId);
      if (before === undefined) yield record;
      else yield* partitionChanges(before, record);
    } else if (!isKnown(image, record)) yield record;
  }
}

function isKnown(image: MetadataImage, record: PushedRecord): boolean {
  switch (record.type) {
    case 'TopicRecord':
      return image.topicById(record.topicId) !== undefined;
    case 'RemoveTopicRecord':
      return image.topicById(record.topicId) === undefined;
    case 'UnregisterBrokerRecord':
      return image.broker(record.brokerId)?.epoch !== record.brokerEpoch;
    default:
      return false;
  }
}

/** Yields one change record per partition epoch increment, and sets the leader in one per leader epoch increment. */
function* partitionChanges(before: PartitionState, after: PartitionRecord): Iterable<PartitionChangeRecord> {
  const { leader, leaderEpoch, partitionEpoch, elr = [], lastKnownElr = [], ...state } = after;
  const { topicId, partitionId } = after;
  const changes = partitionEpoch - before.partitionEpoch;
  const elections = leaderEpoch - before.leaderEpoch;
  for (let change = 0; change < changes; change++) {
    yield {
      ...(change === 0 ? { ...state, elr, lastKnownElr } : { topicId, partitionId }),
      type: 'PartitionChangeRecord',
      ...(change < elections ? { leader } : {}),
    };
  }
}
