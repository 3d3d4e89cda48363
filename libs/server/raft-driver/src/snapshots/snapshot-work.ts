import type { DiskQueue } from '@milena/disk-queue';
import type { PartitionLog } from '@milena/log-store';
import { addOffset, failure, type OffsetAndEpoch, type Result, success, type TimestampMs } from '@milena/model';
import { type Clock, DiskError, type Logger } from '@milena/platform';
import { checkNewSnapshot, type RaftLog, type Raft } from '@milena/raft';
import { readBatchHeader } from '@milena/record-batch';
import { createMetadataRaftBatches, voterEntry } from '../log/metadata-raft-batches';
import { createMetadataRaftLog } from '../log/metadata-raft-log';
import type { SnapshotHead } from './snapshot-reader';
import type { SnapshotStore } from './snapshot-store';
import { UnusableSnapshot } from './unusable-snapshot';

/**
 * Carries out the `installSnapshot` effect: verifies, syncs and renames the received file, durably truncates the log to
 * start at the snapshot's end offset, then deletes older snapshots. Resolves to false if the file is corrupt; it is
 * then deleted and nothing else changes. Rejects with DiskError, which is fatal.
 */
export async function installSnapshot(
  {
    log,
    snapshots,
    logger,
  }: { readonly log: PartitionLog; readonly snapshots: SnapshotStore; readonly logger: Logger },
  id: OffsetAndEpoch,
): Promise<boolean> {
  try {
    await snapshots.install(id);
  } catch (error) {
    if (!(error instanceof UnusableSnapshot)) throw error;
    logger.warn('the metadata snapshot fetched from the leader is corrupt; discarding it and fetching again', {
      offset: id.offset,
      epoch: id.epoch,
      error,
    });
    return false;
  }
  await snapshots.loadLatestHead();
  log.truncateFullyAndStartAt(id.offset);
  await log.flush();
  snapshots.removeBefore(id.offset);
  logger.info('installed metadata snapshot from the leader', { offset: id.offset, epoch: id.epoch });
  return true;
}

interface SnapshotSource {
  readonly queue: DiskQueue;
  readonly log: PartitionLog;
  readonly snapshots: SnapshotStore;
  readonly raft: Pick<Raft, 'highWatermark' | 'votersAt'>;
  readonly platform: { readonly clock: Clock; readonly logger: Logger };
}

/** Implements MetadataLog.createSnapshot. The caller ensures that no other snapshot is being written. */
export async function makeSnapshot(
  on: SnapshotSource,
  wanted: {
    readonly id: OffsetAndEpoch;
    readonly records: Iterable<Uint8Array>;
    shouldContinue(): boolean;
    shouldWait(): boolean;
    onFatal(error: unknown): void;
  },
): Promise<Result<void>> {
  const { queue, log, snapshots, platform } = on;
  const { id, records, shouldContinue, shouldWait, onFatal } = wanted;
  const head = await queue.withoutBlocking(() => newHead(on, id));
  if (!head.ok) return head;
  const snapshot = { id, records, head: head.value };
  const isNewest = (): boolean => shouldContinue() && (snapshots.latest?.offset ?? 0) < id.offset;
  try {
    if (!(await snapshots.make(snapshot, { shouldContinue: isNewest, shouldWait }))) {
      return failure(
        'OPERATION_NOT_ATTEMPTED',
        'this node is stopping, or a snapshot from the leader superseded this one',
      );
    }
  } catch (error) {
    if (error instanceof DiskError) {
      platform.logger.error('failed to write metadata snapshot file; continuing without this snapshot', {
        offset: id.offset,
        error,
      });
      return failure('KAFKA_STORAGE_ERROR', error.message);
    }
    // A state that cannot be serialized to records cannot be trusted.
    onFatal(error);
    return failure('UNKNOWN_SERVER_ERROR', 'failed to generate the records of the snapshot');
  }
  try {
    await snapshots.adopt(id);
  } catch (error) {
    // It is unknown whether the rename is durable, and what else the directory has lost.
    onFatal(error);
    return failure('KAFKA_STORAGE_ERROR', 'failed to sync the metadata log directory');
  }
  snapshots.removeBefore(log.logStartOffset);
  return success(undefined);
}

/** Validates the id of a new snapshot against the log, and returns the content of its first batch. */
function newHead({ log, snapshots, raft, platform }: SnapshotSource, id: OffsetAndEpoch): Result<SnapshotHead> {
  const raftLog = createMetadataRaftLog(log, snapshots);
  const batches = createMetadataRaftBatches(platform.clock);
  const checked = checkNewSnapshot({ log: raftLog, batches, highWatermark: raft.highWatermark }, id);
  if (!checked.ok) return checked;
  const written = raft.votersAt(id.offset);
  const quorum =
    written === undefined
      ? undefined
      : { kraftVersion: written.kraftVersion, voters: written.voters.voters.map(voterEntry) };
  return success({ timestamp: timestampBefore(raftLog, id), quorum, recoveries: snapshots.recoveries });
}

/** Returns the append time of the snapshot's last record. */
function timestampBefore(log: RaftLog, { offset }: OffsetAndEpoch): TimestampMs {
  return readBatchHeader(log.read(addOffset(offset, -1), 1)).maxTimestamp;
}
