import type { DiskQueue } from '@milena/disk-queue';
import { DEFAULT_LOG_CONFIG, type LogConfig, openPartitionLog, type PartitionLog } from '@milena/log-store';
import {
  invariant,
  maxOffset,
  METADATA_PARTITION,
  METADATA_TOPIC_ID,
  type Offset,
  type OffsetAndEpoch,
  ZERO_OFFSET,
} from '@milena/model';
import type { Platform } from '@milena/platform';
import { continuesSnapshot } from '@milena/raft';
import type { CommittedMark } from './committed-mark';
import { createMetadataRaftLog } from './metadata-raft-log';
import { metadataRecoveryRules, missingRecords } from './metadata-recovery-rules';
import { beginPendingRepair, isRepairPending, PENDING_REPAIR_FILE } from './pending-repair';
import { SnapshotStore } from '../snapshots/snapshot-store';
import { UnusableMetadataLog } from './unusable-metadata-log';
import { UnusableSnapshot } from '../snapshots/unusable-snapshot';

const INTERRUPTED = 'a repair of lost records was interrupted, so acknowledged records may still be missing';
const CORRUPT_MARK = 'both copies of the committed mark are corrupt, so the committed offset of this node is unknown';

export interface OpenMetadataLogOptions {
  readonly platform: Platform;
  /** The queue of the platform's disk. It has not started. */
  readonly queue: DiskQueue;
  /** The metadata log's directory. */
  readonly dir: string;
  readonly logConfig: Partial<LogConfig> | undefined;
  /** The committed mark, below which a voter must not lose records; undefined for a node that never votes. */
  readonly mark: CommittedMark | undefined;
  /** Whether unreadable records can be fetched again from the quorum. */
  readonly mayFetchAgain: boolean;
}

/** The recovered metadata log and its snapshots, ready for the Raft state machine. */
export interface OpenedMetadataLog {
  readonly log: PartitionLog;
  readonly snapshots: SnapshotStore;
  /**
   * Set if committed records that were on this disk may be missing. The log is readable up to `logEnd`. Records before
   * `committed` are known to have been committed and stored here; later ones may never have been committed.
   */
  readonly lost: { readonly logEnd: Offset; readonly committed: Offset; readonly reason: string } | undefined;
}

/**
 * Opens and recovers the metadata log and its snapshots (KIP-630; kraft.md 3.10). Deletes unfinished files and
 * snapshots before the log start offset, and empties a log that does not continue the latest snapshot.
 *
 * Corruption is never treated as missing data. If no readable snapshot covers the log start offset, or the log ends
 * before the committed mark, this throws UnusableSnapshot or UnusableMetadataLog. With `mayFetchAgain` it keeps what is
 * readable instead and describes the loss in `lost`.
 */
export async function openMetadataLog(options: OpenMetadataLogOptions): Promise<OpenedMetadataLog> {
  const { platform, queue, dir, mark } = options;
  const { disk, clock, timers, logger } = platform;
  const snapshots = new SnapshotStore({ disk, queue, clock, timers, dir });
  const corrupt = await findCorruptSnapshots(snapshots);
  if (mark?.isCorrupt === true && !options.mayFetchAgain) throw new UnusableMetadataLog(mark.path, CORRUPT_MARK);
  const isInRepair = mark !== undefined && isRepairPending(disk, dir);
  if (isInRepair && !options.mayFetchAgain) throw new UnusableMetadataLog(`${dir}/${PENDING_REPAIR_FILE}`, INTERRUPTED);
  const log = openLog(
    options,
    snapshots.ids.filter((id) => !corrupt.has(id)),
  );
  const usable = snapshots.ids.findLast((id) => !corrupt.has(id));
  const needsSnapshot = log.logStartOffset > 0;
  const isPrefixLost = needsSnapshot && (usable === undefined || usable.offset < log.logStartOffset);
  const cause = [...corrupt.values()].at(-1) ?? noSnapshot(dir, log.logStartOffset);
  if (!options.mayFetchAgain) await failOnDataLoss(log, options, { usable, cause: isPrefixLost ? cause : undefined });
  if (isPrefixLost) {
    logger.error(
      'failed to read the metadata before the log start offset; fetching the whole log again from the quorum',
      { error: cause },
    );
    // Persist the known committed offset before the log is emptied.
    mark?.note(log.logStartOffset);
    await mark?.write();
  }
  for (const error of corrupt.values())
    logger.error('deleting corrupt metadata snapshot; continuing startup without it', { error });
  // The snapshot may be the last copy, so it stays. Once the log starts at it, only the repair marker shows the loss.
  const hiddenLoss = hidesLoss(log, mark, usable) ? lostRecords(log, mark, isInRepair) : undefined;
  if (hiddenLoss !== undefined) await beginPendingRepair(disk, dir);
  snapshots.removeWhere((id) => corrupt.has(id) || isPrefixLost);
  await snapshots.loadLatestHead();
  const raftLog = createMetadataRaftLog(log, snapshots);
  const { latest } = snapshots;
  const start = isPrefixLost
    ? ZERO_OFFSET
    : latest !== undefined && !continuesSnapshot(raftLog, latest)
      ? latest.offset
      : undefined;
  if (start !== undefined) {
    log.truncateFullyAndStartAt(start);
    await log.flush();
  }
  snapshots.removeBefore(log.logStartOffset);
  const { oldest } = snapshots;
  if (log.logStartOffset > 0 && oldest !== undefined) {
    invariant(log.deleteRecordsBefore(oldest.offset).ok, "the snapshot's end offset must be within the log", {
      snapshot: oldest,
    });
  }
  return { log, snapshots, lost: hiddenLoss ?? lostRecords(log, mark, isInRepair) };
}

/**
 * Whether the log was truncated below the mark while a snapshot reaches the mark. The truncation also removed records
 * after the mark, which may have been acknowledged, so the snapshot must not make the log look intact.
 */
function hidesLoss(log: PartitionLog, mark: CommittedMark | undefined, usable: OffsetAndEpoch | undefined): boolean {
  return mark !== undefined && log.logEndOffset < mark.offset && usable !== undefined && usable.offset >= mark.offset;
}

/** Verifies snapshots from the newest to the first intact one, and returns the corrupt ones. */
async function findCorruptSnapshots(snapshots: SnapshotStore): Promise<ReadonlyMap<object, UnusableSnapshot>> {
  const corrupt = new Map<object, UnusableSnapshot>();
  for (const id of snapshots.ids.toReversed()) {
    try {
      await snapshots.check(id);
      break;
    } catch (error) {
      if (!(error instanceof UnusableSnapshot)) throw error;
      corrupt.set(id, error);
    }
  }
  return corrupt;
}

function openLog(options: OpenMetadataLogOptions, snapshots: readonly OffsetAndEpoch[]): PartitionLog {
  const { platform, queue, dir, logConfig, mark, mayFetchAgain } = options;
  const { disk, clock, logger } = platform;
  const mustKeep = mayFetchAgain ? ZERO_OFFSET : (mark?.offset ?? ZERO_OFFSET);
  return openPartitionLog({
    disk,
    queue,
    clock,
    timers: undefined,
    logger,
    dir,
    topicPartition: METADATA_PARTITION,
    topicId: METADATA_TOPIC_ID,
    config: { ...DEFAULT_LOG_CONFIG, ...logConfig, retentionMs: undefined, retentionBytes: undefined },
    // Verify every batch at every startup. The mark distinguishes a torn tail from corruption.
    recoveryPoint: ZERO_OFFSET,
    cleanShutdown: false,
    recoveryRules: metadataRecoveryRules({ snapshots, mustKeep }),
    onRecoveryPointLowered() {},
  });
}

/** Throws if committed data is missing, leaving all files unchanged. For nodes that cannot fetch the data again. */
async function failOnDataLoss(
  log: PartitionLog,
  { mark, dir }: OpenMetadataLogOptions,
  found: { readonly usable: OffsetAndEpoch | undefined; readonly cause: Error | undefined },
): Promise<void> {
  const reached = found.usable?.offset ?? ZERO_OFFSET;
  const end = hidesLoss(log, mark, found.usable) ? log.logEndOffset : maxOffset(log.logEndOffset, reached);
  const committed = mark?.offset ?? ZERO_OFFSET;
  const missing = end < committed ? new UnusableMetadataLog(dir, missingRecords(end, committed)) : undefined;
  const rejection = found.cause ?? missing;
  if (rejection === undefined) return;
  await log.abandon();
  throw rejection;
}

function lostRecords(
  log: PartitionLog,
  mark: CommittedMark | undefined,
  isInRepair: boolean,
): OpenedMetadataLog['lost'] {
  const logEnd = log.logEndOffset;
  const committed = mark?.offset ?? ZERO_OFFSET;
  if (mark?.isCorrupt === true) return { logEnd, committed, reason: CORRUPT_MARK };
  if (logEnd < committed) return { logEnd, committed, reason: missingRecords(logEnd, committed) };
  return isInRepair ? { logEnd, committed, reason: INTERRUPTED } : undefined;
}

function noSnapshot(dir: string, logStart: Offset): UnusableMetadataLog {
  return new UnusableMetadataLog(dir, `it starts at offset ${logStart}, but no snapshot covers the earlier records`);
}
