import { REASSIGNMENT_THROTTLE_KEY } from '@milena/config-schema';
import type { MetadataImage, MetadataRecord, PartitionChangeRecord, TopicImage } from '@milena/metadata';

/**
 * Returns the records that delete `reassignment.throttled.rate` from those of `topics` to which no replica is being
 * added once `changes` are applied to `image`. They belong in the batch of `changes`, so that a controller failover
 * cannot leave a throttle behind.
 */
export function endedThrottleRecords(
  image: MetadataImage,
  topics: readonly (TopicImage | undefined)[],
  changes: readonly PartitionChangeRecord[],
): readonly MetadataRecord[] {
  return [...new Set(topics)].flatMap((topic): MetadataRecord[] => {
    if (topic === undefined || !image.config({ type: 'TOPIC', name: topic.name }).has(REASSIGNMENT_THROTTLE_KEY))
      return [];
    if (isAddingReplicas(topic, changes)) return [];
    return [{ type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: topic.name, name: REASSIGNMENT_THROTTLE_KEY }];
  });
}

function isAddingReplicas(topic: TopicImage, changes: readonly PartitionChangeRecord[]): boolean {
  const changed = new Map<number, readonly number[] | undefined>();
  for (const change of changes) if (change.topicId === topic.id) changed.set(change.partitionId, change.addingReplicas);
  return [...topic.partitions()].some((state, index) => (changed.get(index) ?? state.addingReplicas).length > 0);
}
