import type { MemberPosition } from '@milena/group-metadata';
import { consumerAssignment } from '@milena/kafka-protocol';
import type { TopicsView } from '../../topics-view';

/** What a member has, as a leader of a classic group would have assigned it, in the version in which the member speaks. */
export function assignmentBytes(
  position: MemberPosition | undefined,
  subscription: Buffer,
  topics: TopicsView,
): Buffer {
  const assignedPartitions = [...(position?.assigned ?? [])].flatMap(([topicId, partitions]) => {
    const topic = topics.byId(topicId)?.name;
    const sorted = [...partitions.keys()].sort((left, right) => left - right);
    return topic === undefined ? [] : [{ topic, partitions: sorted }];
  });
  const version = subscription.length < 2 ? 0 : Math.min(subscription.readInt16BE(0), consumerAssignment.versionMax);
  return consumerAssignment.encode(version, { assignedPartitions });
}
