import { brokerBackupRpcs, type Plain } from '@milena/cluster-protocol';
import { clampCommittedOffset, errorInfo, failure, success, type RemoteLogState, type Result } from '@milena/model';
import { forEachConcurrently, TimeSlicer } from '@milena/platform';
import type { GroupTopicOffsets, RestoreOffsetsResponse } from '@milena/proto/broker/broker_backup';
import { backupRange } from '@milena/recovery-points';
import type { BackupContext } from '../backup-context';
import { decodeOffsetEntry } from '../format/offset-entries';
import type { RecoveryPoint } from '../format/recovery-point';
import type { PlannedTopic } from './plan-topics';
import { callLeader, type RestorePass } from './restore-pass';

/** The offsets of this many entries are decoded and committed together. */
const ENTRIES_PER_ROUND = 200;
const CONCURRENT_CALLS = 16;

interface TopicLogs {
  readonly topic: PlannedTopic;
  /** The restored offsets, by partition index. */
  readonly ranges: ReadonlyMap<number, Pick<RemoteLogState, 'startOffset' | 'endOffset'>>;
}

/** Commits the offsets of a backup, clamped to the records that are restored. */
export class OffsetRestorer {
  readonly groups = new Set<string>();
  clampedCount = 0;
  /** The groups with an offset below the restored records of a protected topic. */
  readonly skippingGroups = new Set<string>();

  constructor(
    private readonly pass: RestorePass,
    private readonly entries: RecoveryPoint['offsets'] | undefined,
  ) {}

  /** Commits the offsets of all groups in these topics, which need not exist yet. */
  async restore(topics: readonly TopicLogs[]): Promise<Result<void>> {
    const slicer = new TimeSlicer(this.pass.platform);
    const round: Plain<GroupTopicOffsets>[] = [];
    for (const logs of topics) {
      for (const entry of this.entries?.get(logs.topic.sourceId) ?? []) {
        round.push(this.#clamped(entry, logs));
        if (slicer.isDue()) await slicer.pause();
        if (round.length < ENTRIES_PER_ROUND) continue;
        const committed = await this.#commit(round.splice(0));
        if (!committed.ok) return committed;
      }
    }
    return this.#commit(round);
  }

  #clamped(entry: Buffer, { topic, ranges }: TopicLogs): Plain<GroupTopicOffsets> {
    const { groupId, partitions } = decodeOffsetEntry(entry);
    this.groups.add(groupId);
    const clamped = partitions
      .filter(({ index }) => index < topic.partitionCount)
      .map((committed) => {
        const { startOffset = 0, endOffset = 0 } = ranges.get(committed.index) ?? {};
        const restored = clampCommittedOffset(committed, { logStartOffset: startOffset, highWatermark: endOffset });
        if (restored.offset !== committed.offset) this.clampedCount += 1;
        const backup = topic.backups.get(committed.index);
        if (backup !== undefined && startOffset > Math.max(committed.offset, backupRange(backup).startOffset))
          this.skippingGroups.add(groupId);
        return { index: committed.index, ...restored };
      });
    return { groupId, topic: topic.name, partitions: clamped };
  }

  #commit(offsets: readonly Plain<GroupTopicOffsets>[]): Promise<Result<void>> {
    const { pass } = this;
    return forEachConcurrently(pass.isDryRun ? [] : offsets, CONCURRENT_CALLS, async (each) => {
      const locate = () => pass.groups.locate(each.groupId);
      const committed = await callLeader(pass, locate, brokerBackupRpcs.restoreOffsets, { offsets: each });
      if (committed.ok || committed.error.code !== 'POLICY_VIOLATION' || pass.request.topic === '') return committed;
      // A running cluster has running consumers, which must not keep a deleted topic from coming back.
      this.groups.delete(each.groupId);
      pass.report.warn(`${committed.error.message} Its consumers continue where they are, or by auto.offset.reset.`);
      return success(undefined);
    });
  }
}

/** Handles RestoreOffsets on the group's coordinator. */
export async function commitRestoredOffsets(
  { groups }: BackupContext,
  { groupId, topic, partitions }: Plain<GroupTopicOffsets>,
): Promise<Result<Plain<RestoreOffsetsResponse>>> {
  const offsets = partitions.map(({ index, ...committed }) => ({ partition: index, ...committed }));
  const error = await groups.commitWithoutMember(groupId, [{ topic, partitions: offsets }]);
  if (error === 'NONE') return success({ rejection: '' });
  const { retriable, text } = errorInfo(error);
  const reason = error === 'NON_EMPTY_GROUP' ? 'It has members.' : text;
  const message = `Cannot restore the offsets of group '${groupId}'. ${reason}`;
  return retriable ? failure(error, message) : success({ rejection: message });
}
