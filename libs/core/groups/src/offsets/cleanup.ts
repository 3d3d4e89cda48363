import type { CommittedOffset, CoordinatorRecord, GroupImage } from '@milena/group-metadata';
import type { ClassicGroup } from '../classic-groups/classic-group';
import type { Groups } from '../classic-groups/groups';
import { subscribedNames } from '../consumer-groups/subscriptions';
import type { GroupContext } from '../group-context';
import { streamsInputTopics } from '../streams-groups/offset-checks';
import { deleteGroup, deleteModernGroup } from './delete-group';
import { offsetTombstone, offsetTombstones } from './delete-offsets';
import { isConsumerOffsetExpired, isOffsetExpired } from './offset-expiry';

/** Maximum records per cleanup pass, so that requests are served in between. The next pass does the rest. */
const PASS_RECORDS_MAX = 5_000;
const BATCH_RECORDS_MAX = 1_000;

/** Deletes expired offsets, and empty groups that have no offsets left. Returns true if another pass is needed. */
export function expireOffsets(context: GroupContext, groups: Groups): boolean {
  const { wallMs } = context.now();
  const retention = { wallMs, retentionMs: context.settings.offsetsRetentionMs };
  let budget = PASS_RECORDS_MAX;
  for (const [groupId, persisted] of context.image().entries()) {
    if (budget <= 0) return true;
    if (persisted.consumer !== undefined || persisted.streams !== undefined) {
      budget -= expireConsumerOffsets(context, groupId, persisted);
      continue;
    }
    const group = groups.find(groupId);
    if (group === undefined || group.state === 'Dead') continue;
    const { expired, remaining } = findExpired(context, groupId, (topic, committed) =>
      isOffsetExpired(group, { topic, committed }, retention),
    );
    budget -= expired.length;
    const isUnused = group.state === 'Empty' && group.pendingMembers.size === 0 && persisted.pending.isEmpty();
    const isOver = remaining === 0 && isUnused;
    if (isOver) {
      budget -= 1;
      deleteExpiredGroup(context, groups, group);
    } else {
      writeTombstones(context, 'offset expiration', expired);
    }
    if (expired.length > 0) context.outbox.count('offset expiration', expired.length);
    groups.releaseIfVacant(group);
  }
  return false;
}

/**
 * Deletes the expired offsets of one consumer or streams group, and the group if it is unused. Returns the record count
 * to charge to the pass.
 */
function expireConsumerOffsets(context: GroupContext, groupId: string, persisted: GroupImage): number {
  const { consumer, streams } = persisted;
  const retention = { wallMs: context.now().wallMs, retentionMs: context.settings.offsetsRetentionMs };
  const ofStreams = streams === undefined ? new Set<string>() : streamsInputTopics(streams);
  const subscribed = consumer === undefined ? ofStreams : subscribedNames(consumer);
  const { expired, remaining } = findExpired(context, groupId, (topic, committed) =>
    isConsumerOffsetExpired(subscribed, { topic, committed }, retention),
  );
  if (expired.length > 0) context.outbox.count('offset expiration', expired.length);
  const hasMembers = (consumer ?? streams)?.members.isEmpty() === false;
  if (remaining > 0 || hasMembers || !persisted.pending.isEmpty()) {
    writeTombstones(context, 'offset expiration', expired);
    return expired.length;
  }
  deleteModernGroup(context, groupId, persisted, (error) => {
    if (error !== 'NONE')
      context.logger.warn('failed to delete expired group; retrying at the next offset expiration check', {
        groupId,
        error,
      });
  });
  return expired.length + 1;
}

/** Deletes the committed and pending offsets of deleted topics. True when more remains. */
export function deleteOffsetsOfTopics(context: GroupContext): boolean {
  let budget = PASS_RECORDS_MAX;
  for (const [groupId, persisted] of context.image().entries()) {
    if (budget <= 0) return true;
    budget -= deleteOffsetsOfGroup(context, groupId, persisted);
  }
  return false;
}

/**
 * Deletes a group's offsets of deleted topics before it commits offsets of `topics`. One of those may have been created again
 * under the same name, and later passes must not delete its new offsets.
 */
export function deleteStaleOffsetsBeforeCommit(context: GroupContext, groupId: string, topics: Iterable<string>): void {
  if (context.deletedTopics.size === 0) return;
  const persisted = context.image().group(groupId);
  if (persisted !== undefined) deleteOffsetsOfGroup(context, groupId, persisted);
  for (const topic of topics) context.deletedTopics.get(topic)?.add(groupId);
}

/** Returns the number of tombstones. */
function deleteOffsetsOfGroup(context: GroupContext, groupId: string, persisted: GroupImage): number {
  const tombstones = offsetTombstones(
    groupId,
    persisted,
    (topic) => context.deletedTopics.get(topic)?.has(groupId) === false,
  );
  writeTombstones(context, 'offsets of deleted topics', tombstones);
  if (tombstones.length > 0) context.outbox.count('offset deletion', tombstones.length);
  return tombstones.length;
}

/** Tombstones for the expired offsets of a group, and the number of committed offsets that remain. */
function findExpired(
  context: GroupContext,
  groupId: string,
  isExpired: (topic: string, committed: CommittedOffset) => boolean,
): { readonly expired: readonly CoordinatorRecord[]; readonly remaining: number } {
  const image = context.image();
  const expired: CoordinatorRecord[] = [];
  let remaining = 0;
  for (const [topic, partitions] of image.group(groupId)?.offsets ?? []) {
    for (const [partition, committed] of partitions) {
      // A tombstone would also delete the pending offset of an open transaction.
      const expires = isExpired(topic, committed) && !image.isPending(groupId, topic, partition);
      if (expires) expired.push(offsetTombstone(groupId, topic, partition));
      else remaining += 1;
    }
  }
  return { expired, remaining };
}

function deleteExpiredGroup(context: GroupContext, groups: Groups, group: ClassicGroup): void {
  const { groupId } = group;
  deleteGroup(context, group, (error) => {
    if (error === 'NONE') groups.drop(group);
    else
      context.logger.warn('failed to delete expired group; retrying at the next offset expiration check', {
        groupId,
        error,
      });
  });
}

function writeTombstones(context: GroupContext, operation: string, records: readonly CoordinatorRecord[]): void {
  const settled = (error: string | undefined): void => {
    if (error !== undefined)
      context.logger.warn('failed to write offset tombstones; the offsets remain until they expire', {
        operation,
        error,
      });
  };
  for (let from = 0; from < records.length; from += BATCH_RECORDS_MAX) {
    context.outbox.write({ operation, records: records.slice(from, from + BATCH_RECORDS_MAX), settled });
  }
}
