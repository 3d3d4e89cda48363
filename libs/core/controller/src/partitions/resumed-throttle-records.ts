import { REASSIGNMENT_THROTTLE_KEY } from '@milena/config-schema';
import type { MetadataImage, MetadataRecord, PartitionChangeRecord } from '@milena/metadata';

/**
 * Returns the records that set `reassignment.throttled.rate` again for the topics to which `changes` add replicas, if
 * they had it when the request began (`first`) and no longer have it in `image`. A throttle ends whenever no replica is
 * being added, which can happen between two parts of one request.
 */
export function resumedThrottleRecords(
  { first, image }: { readonly first: MetadataImage; readonly image: MetadataImage },
  changes: readonly PartitionChangeRecord[],
): readonly MetadataRecord[] {
  const adding = changes.filter(({ addingReplicas = [] }) => addingReplicas.length > 0);
  return [...new Set(adding.map(({ topicId }) => topicId))].flatMap((topicId): MetadataRecord[] => {
    const topic = first.topicById(topicId);
    if (topic === undefined) return [];
    const resource = { type: 'TOPIC', name: topic.name } as const;
    const value = first.config(resource).get(REASSIGNMENT_THROTTLE_KEY);
    if (value === undefined || image.config(resource).has(REASSIGNMENT_THROTTLE_KEY)) return [];
    return [
      { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: topic.name, name: REASSIGNMENT_THROTTLE_KEY, value },
    ];
  });
}
