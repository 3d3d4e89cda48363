import { runSteps, unlessStale, type PartitionLog, type ReadSteps } from '@milena/log-store';
import { addOffset, failure, invariant, type OffsetAndEpoch, type Result, success } from '@milena/model';
import { DiskError, type Logger } from '@milena/platform';
import { checkNewSnapshot, type Raft } from '@milena/raft';
import { readBatchHeader } from '@milena/record-batch';
import { voterEntry } from '../log/metadata-raft-batches';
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

const ABANDONED = failure(
  'OPERATION_NOT_ATTEMPTED',
  'this node is stopping, or a snapshot from the leader superseded this one',
);

interface SnapshotSource {
  readonly log: PartitionLog;
  readonly snapshots: SnapshotStore;
  readonly raft: Pick<Raft, 'highWatermark' | 'votersAt'>;
  readonly platform: { readonly logger: Logger };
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
  const { log, snapshots, platform } = on;
  const { id, records, shouldContinue, shouldWait, onFatal } = wanted;
  const head = (await runSteps(unlessStale(() => !shouldContinue(), newHead(on, id)))) ?? ABANDONED;
  if (!head.ok) return head;
  const snapshot = { id, records, head: head.value };
  const isNewest = (): boolean => shouldContinue() && (snapshots.latest?.offset ?? 0) < id.offset;
  try {
    if (!(await snapshots.make(snapshot, { shouldContinue: isNewest, shouldWait }))) return ABANDONED;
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
function* newHead({ log, snapshots, raft }: SnapshotSource, id: OffsetAndEpoch): ReadSteps<Result<SnapshotHead>> {
  const raftLog = createMetadataRaftLog(log, snapshots);
  const isInLog = id.offset > log.logStartOffset && id.offset <= (raft.highWatermark ?? 0);
  const records = isInLog ? yield* raftLog.records(addOffset(id.offset, -1), 1) : undefined;
  const last = records && readBatchHeader(records);
  const replica = { log: raftLog, highWatermark: raft.highWatermark };
  const checked = checkNewSnapshot(replica, id, last?.nextOffset === id.offset);
  if (!checked.ok) return checked;
  invariant(last !== undefined, 'a valid snapshot must end with a batch of the log', { id });
  const written = raft.votersAt(id.offset);
  const quorum =
    written === undefined
      ? undefined
      : { kraftVersion: written.kraftVersion, voters: written.voters.voters.map(voterEntry) };
  return success({ timestamp: last.maxTimestamp, quorum, recoveries: snapshots.recoveries });
}
