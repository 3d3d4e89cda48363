import type { CoordinatorRecord, GroupImage, GroupsImage } from '@milena/group-metadata';
import { offsetWriteError, type ErrorName } from '@milena/model';
import type { ClassicGroup } from '../classic-groups/classic-group';
import { CONSUMER_PROTOCOL_TYPE } from '../classic-groups/subscribed-topics';
import type { GroupContext } from '../group-context';
import type { DeleteOffsetsRequest, DeleteOffsetsResponse } from '../offset-requests';
import type { Respond } from '../outbox';

export function offsetTombstone(groupId: string, topic: string, partition: number): CoordinatorRecord {
  return { type: 'OffsetCommit', groupId, topic, partition, value: undefined };
}

/**
 * One tombstone for each partition of the selected topics that has a committed or a pending offset. Pending offsets are
 * included so that a transaction that commits later does not restore them.
 */
export function offsetTombstones(
  groupId: string,
  group: GroupImage,
  isSelected: (topic: string) => boolean,
): CoordinatorRecord[] {
  const partitionsByTopic = new Map<string, Set<number>>();
  for (const [topic, offsets] of group.offsets) {
    if (isSelected(topic)) partitionsByTopic.set(topic, new Set(offsets.keys()));
  }
  for (const { topic, partition } of group.pending.valueSeq().flatMap((offsets) => offsets)) {
    if (isSelected(topic))
      partitionsByTopic.set(topic, (partitionsByTopic.get(topic) ?? new Set<number>()).add(partition));
  }
  return [...partitionsByTopic].flatMap(([topic, partitions]) =>
    [...partitions].map((partition) => offsetTombstone(groupId, topic, partition)),
  );
}

/**
 * Handles OffsetDelete (KIP-496): deletes offsets of topics that no member subscribes to. Responds once that is
 * committed.
 */
export function deleteOffsets(
  context: GroupContext,
  isRead: (topic: string) => boolean,
  request: DeleteOffsetsRequest,
  respond: Respond<DeleteOffsetsResponse>,
): void {
  const { groupId, topics } = request;
  const image = context.image();
  const records = topics
    .filter(({ topic }) => !isRead(topic))
    .flatMap(({ topic, partitions }) =>
      partitions
        .filter((partition) => hasOffset(image, { groupId, topic, partition }))
        .map((partition) => offsetTombstone(groupId, topic, partition)),
    );
  const response = (outcome: ErrorName): DeleteOffsetsResponse => ({
    error: 'NONE',
    topics: topics.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map((partition) => ({
        partition,
        error: isRead(topic) ? 'GROUP_SUBSCRIBED_TO_TOPIC' : outcome,
      })),
    })),
  });
  if (records.length === 0) return context.outbox.addResponse(respond, response('NONE'));
  const rejected = response('NONE');
  return context.outbox.write({
    operation: 'offset deletion',
    records,
    settled: (failed) => {
      if (failed === undefined) context.outbox.count('offset deletion', records.length);
      const failure = failed === undefined ? undefined : { error: offsetWriteError(failed), topics: [] };
      context.outbox.addResponse(respond, failure ?? rejected);
    },
  });
}

function hasOffset(image: GroupsImage, place: { groupId: string; topic: string; partition: number }): boolean {
  const { groupId, topic, partition } = place;
  return image.offset(groupId, topic, partition) !== undefined || image.isPending(groupId, topic, partition);
}

/** Returns the group-level error that rejects OffsetDelete for a classic group, if any. */
export function deletionError(group: ClassicGroup): ErrorName | undefined {
  if (group.state === 'Dead') return 'GROUP_ID_NOT_FOUND';
  // Subscriptions are known only for groups that use the consumer protocol type.
  const isUnreadable = group.members.size > 0 && group.protocolType !== CONSUMER_PROTOCOL_TYPE;
  return isUnreadable ? 'NON_EMPTY_GROUP' : undefined;
}
