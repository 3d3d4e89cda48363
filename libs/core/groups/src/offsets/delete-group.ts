import { shareGroupTombstones, type CoordinatorRecord, type GroupImage } from '@milena/group-metadata';
import { groupWriteError, type ErrorName } from '@milena/model';
import type { ClassicGroup } from '../classic-groups/classic-group';
import { consumerGroupTombstones } from '../consumer-groups/consumer-group-tombstones';
import type { GroupContext } from '../group-context';
import { streamsGroupTombstones } from '../streams-groups/leave-streams-group';
import { offsetTombstones } from './delete-offsets';

/** Maximum records per batch, to stay below the broker's batch size limit. */
const BATCH_RECORDS_MAX = 1_000;

/** Deletes an empty classic group and its offsets. Calls `done` once, when the write has committed or failed. */
export function deleteGroup(context: GroupContext, group: ClassicGroup, done: (error: ErrorName) => void): void {
  if (group.state === 'Dead') return done('GROUP_ID_NOT_FOUND');
  if (group.state !== 'Empty') return done('NON_EMPTY_GROUP');
  const { groupId } = group;
  const records = groupTombstones(groupId, context.image().group(groupId));
  if (records.length === 0) return done('NONE');
  // Block joins and commits while the tombstones are in flight: records written after them would survive.
  group.transitionTo('Dead', context.now().wallMs);
  return writeAll(context, records, (error) => {
    if (error !== 'NONE') group.transitionTo('Empty', context.now().wallMs);
    done(error);
  });
}

/** Deletes a consumer, share or streams group and its offsets. Fails with NON_EMPTY_GROUP if it has members. */
export function deleteModernGroup(
  context: GroupContext,
  groupId: string,
  persisted: GroupImage,
  done: (error: ErrorName) => void,
): void {
  const members = persisted.consumer?.members ?? persisted.share?.members ?? persisted.streams?.members;
  if (members?.isEmpty() === false) return done('NON_EMPTY_GROUP');
  return writeAll(context, groupTombstones(groupId, persisted), done);
}

function writeAll(
  context: GroupContext,
  records: readonly CoordinatorRecord[],
  done: (error: ErrorName) => void,
): void {
  let left = Math.ceil(records.length / BATCH_RECORDS_MAX);
  let failed: ErrorName | undefined;
  for (let from = 0; from < records.length; from += BATCH_RECORDS_MAX) {
    context.outbox.write({
      operation: 'group deletion',
      records: records.slice(from, from + BATCH_RECORDS_MAX),
      settled: (error) => {
        failed ??= error;
        left -= 1;
        if (left > 0) return;
        done(failed === undefined ? 'NONE' : groupWriteError(failed));
      },
    });
  }
}

/**
 * Returns the tombstones that delete a group. The group's own come last, so that an interrupted deletion can be
 * retried.
 */
function groupTombstones(groupId: string, persisted: GroupImage | undefined): CoordinatorRecord[] {
  const records = persisted === undefined ? [] : offsetTombstones(groupId, persisted, () => true);
  if (persisted?.metadata !== undefined) records.push({ type: 'GroupMetadata', groupId, value: undefined });
  if (persisted?.consumer !== undefined) {
    records.push(...consumerGroupTombstones(persisted.consumer).map((change) => ({ ...change, groupId })));
  }
  if (persisted?.share !== undefined) {
    const changes = shareGroupTombstones(persisted.share);
    records.push(...changes.map((change) => ({ type: 'ShareGroup', groupId, change }) as const));
  }
  if (persisted?.streams !== undefined) {
    records.push(...streamsGroupTombstones(persisted.streams).map((change) => ({ ...change, groupId })));
  }
  return records;
}
