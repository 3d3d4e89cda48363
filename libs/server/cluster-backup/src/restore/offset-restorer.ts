import { brokerBackupRpcs, type Plain } from '@milena/cluster-protocol';
import { clampCommittedOffset, errorInfo, failure, success, type RemoteLogState, type Result } from '@milena/model';
import { forEachConcurrently, TimeSlicer } from '@milena/platform';
import type { GroupTopicOffsets, RestoreOffsetsResponse } from '@milena/proto/broker/broker_backup';
import type { BackupContext } from '../backup-context';
import { decodeOffsetEntry } from '../format/offset-entries';
import type { LoadedBackup } from './load-backup';
import type { PlannedTopic } from './plan-topics';
import { callLeader, type RestorePass } from './restore-pass';

/** The offsets of this many entries are decoded and committed together. */
const ENTRIES_PER_ROUND = 200;
const CONCURRENT_CALLS = 16;

interface TopicLogs {
  readonly topic: PlannedTopic;
  readonly remoteLogs: ReadonlyMap<number, RemoteLogState>;
}

/** Commits the offsets of a backup, clamped to the records that are restored. */
export class OffsetRestorer {
  readonly groups = new Set<string>();
  clampedCount = 0;

  constructor(
    private readonly pass: RestorePass,
    private readonly entries: LoadedBackup['offsets'],
  ) {}

  /** Commits the offsets of all groups in these topics, which need not exist yet. */
  async restore(topics: readonly TopicLogs[]): Promise<Result<void>> {
    const slicer = new TimeSlicer(this.pass.platform);
    const round: Plain<GroupTopicOffsets>[] = [];
    for (const logs of topics) {
      for (const entry of this.entries.get(logs.topic.id) ?? []) {
        round.push(this.#clamped(entry, logs));
        if (slicer.isDue()) await slicer.pause();
        if (round.length < ENTRIES_PER_ROUND) continue;
        const committed = await this.#commit(round.splice(0));
        if (!committed.ok) return committed;
      }
    }
    return this.#commit(round);
  }

  #clamped(entry: Buffer, { topic, remoteLogs }: TopicLogs): Plain<GroupTopicOffsets> {
    const { groupId, partitions } = decodeOffsetEntry(entry);
    this.groups.add(groupId);
    const clamped = partitions
      .filter(({ index }) => index < topic.partitionCount)
      .map((committed) => {
        const { startOffset = 0, endOffset = 0 } = remoteLogs.get(committed.index) ?? {};
        const restored = clampCommittedOffset(committed, { logStartOffset: startOffset, highWatermark: endOffset });
        if (restored.offset !== committed.offset) this.clampedCount += 1;
        return { index: committed.index, ...restored };
      });
    return { groupId, topic: topic.name, partitions: clamped };
  }

  #commit(offsets: readonly Plain<GroupTopicOffsets>[]): Promise<Result<void>> {
    const { pass } = this;
    return forEachConcurrently(pass.isDryRun ? [] : offsets, CONCURRENT_CALLS, (each) =>
      callLeader(pass, () => pass.groups.locate(each.groupId), brokerBackupRpcs.restoreOffsets, { offsets: each }),
    );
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
  const reason = error === 'NON_EMPTY_GROUP' ? 'It has members. Stop them, and repeat the restore.' : text;
  const message = `Cannot restore the offsets of group '${groupId}'. ${reason}`;
  return retriable ? failure(error, message) : success({ rejection: message });
}
