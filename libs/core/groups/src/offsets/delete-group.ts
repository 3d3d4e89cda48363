import { groupWriteError } from '@milena/coordinator';
import { forgettingOfShareGroup, type CoordinatorRecord, type GroupImage } from '@milena/group-metadata';
import type { ErrorName } from '@milena/model';
import type { ClassicGroup } from '../classic-groups/classic-group';
import type { GroupContext } from '../group-context';
import { forgettingOf } from '../consumer-groups/forget-group';
import { forgettingStreams } from '../streams-groups/leave-streams-group';
import { offsetTombstones } from './delete-offsets';

/** Records of one batch, so that none grows beyond what a broker takes. */
const BATCH_RECORDS_MAX = 1_000;

/** Forgets a group without members, offsets and all. `done` runs once, when that is committed or has failed. */
export function deleteGroup(context: GroupContext, group: ClassicGroup, done: (error: ErrorName) => void): void {
  if (group.state === 'Dead') return done('GROUP_ID_NOT_FOUND');
  if (group.state !== 'Empty') return done('NON_EMPTY_GROUP');
  const { groupId } = group;
  const records = groupTombstones(groupId, context.image().group(groupId));
  if (records.length === 0) return done('NONE');
  // While the records are on their way nobody may join or commit: what came after them would survive.
  group.transitionTo('Dead', context.now().wallMs);
  return writeAll(context, records, (error) => {
    if (error !== 'NONE') group.transitionTo('Empty', context.now().wallMs);
    done(error);
  });
}

/** Forgets a group that is all in what is kept of it, offsets included, if it has no members. */
export function deleteKeptGroup(
  context: GroupContext,
  groupId: string,
  kept: GroupImage,
  done: (error: ErrorName) => void,
): void {
  const members = kept.consumer?.members ?? kept.share?.members ?? kept.streams?.members;
  if (members?.isEmpty() === false) return done('NON_EMPTY_GROUP');
  return writeAll(context, groupTombstones(groupId, kept), done);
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

/** Records that forget a group; the group itself comes last, so that a deletion cut short can be made again. */
function groupTombstones(groupId: string, kept: GroupImage | undefined): CoordinatorRecord[] {
  const records = kept === undefined ? [] : offsetTombstones(groupId, kept, () => true);
  if (kept?.metadata !== undefined) records.push({ type: 'GroupMetadata', groupId, value: undefined });
  if (kept?.consumer !== undefined) {
    records.push(...forgettingOf(kept.consumer).map((change) => ({ ...change, groupId })));
  }
  if (kept?.share !== undefined) {
    const changes = forgettingOfShareGroup(kept.share);
    records.push(...changes.map((change) => ({ type: 'ShareGroup', groupId, change }) as const));
  }
  if (kept?.streams !== undefined) {
    records.push(...forgettingStreams(kept.streams).map((change) => ({ ...change, groupId })));
  }
  return records;
}
