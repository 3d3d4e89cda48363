import type { CurrentAssignment } from '@milena/group-metadata';
import { consumerAssignment } from '@milena/kafka-protocol';
import type { TopicsView } from '../../topics-view';

/** Serializes a member's assignment as a ConsumerProtocolAssignment, in the version of the member's subscription. */
export function assignmentBytes(
  position: CurrentAssignment | undefined,
  subscription: Buffer,
  topics: TopicsView,
): Buffer {
  const assignedPartitions = [...(position?.assigned ?? [])].flatMap(([topicId, partitions]) => {
    const topic = topics.byId(topicId)?.name;
    const sorted = [...partitions.keys()].sort((left, right) => left - right);
    return topic === undefined ? [] : [{ topic, partitions: sorted }];
  });
  // Only a member's first subscription is validated, so this one can have any version.
  const version = subscription.length < 2 ? 0 : Math.max(0, subscription.readInt16BE(0));
  return consumerAssignment.encode(Math.min(version, consumerAssignment.versionMax), { assignedPartitions });
}
