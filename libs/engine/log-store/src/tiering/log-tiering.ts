import {
  addOffset,
  hasRemoteRecords,
  maxOffset,
  minOffset,
  NO_EPOCH,
  type Offset,
  type RemoteLogState,
  type Result,
} from '@milena/model';
import type { EpochEntry } from '@milena/replication';
import { readStable } from '../reads/run-read';
import { localLogStartOffset, setLogStartOffset } from '../state/log-start';
import type { LogState } from '../state/log-state';
import { moveLogStart } from '../changes/delete-segments';
import type { LogSegment } from '../segments/log-segment';
import { runSteps, type ReadSteps } from '../base/read-steps';
import { BatchAtOffset } from './batch-at-offset';
import { deleteUploadedSegments, type LocalRetention } from './delete-uploaded-segments';
import { withoutPurgedTransactions } from './producers-at';
import { endRestart, restartLog, startAtBase, type LogRestart } from './restart-log';
import { findUploadSource, markLogEnd, type UploadMark, type UploadSource } from './upload-source';

/** The local records from an offset on. */
export interface UploadBacklog {
  /** The size of all of them, including those in the active segment. */
  readonly bytes: number;
  /** The part that is in closed segments (Kafka's RemoteCopyLagBytes and RemoteCopyLagSegments). */
  readonly closedBytes: number;
  readonly closedSegments: number;
}

/** A closed segment that waits for its upload. */
interface ClosedSegment {
  readonly endOffset: Offset;
  /** The time from which retention counts, in milliseconds since 1970. */
  readonly retentionTimestamp: number;
  /** The size of all later segments. */
  readonly newerBytes: number;
}

/**
 * What tiered storage needs of one log (decision 86). The log neither knows the remote log nor reaches it: its owner
 * passes the committed state. Unless they return a Result, methods throw DiskError or reject with it.
 */
export class LogTiering {
  /** The first batch that is not uploaded, and the last one that is. */
  readonly #next: BatchAtOffset;
  readonly #last: BatchAtOffset;

  constructor(
    private readonly log: LogState,
    private readonly isOpen: () => boolean,
  ) {
    this.#next = new BatchAtOffset(log);
    this.#last = new BatchAtOffset(log);
  }

  /** Whether the first leader epochs are lost, as with leader-epoch-checkpoint, or were trimmed before `enable`. */
  get lacksEpochs(): boolean {
    const { logStartOffset, logEndOffset, epochs } = this.log;
    return logStartOffset < logEndOffset && epochs.epochAt(logStartOffset) === NO_EPOCH;
  }

  /** Makes the log tiered. Does nothing if it already is. */
  enable(remote: RemoteLogState): void {
    const { log } = this;
    if (log.startMarker.offset !== undefined) return;
    // The log has missed the first upload, so its start says nothing about what the partition has retained.
    const reachesBack = localLogStartOffset(log) <= remote.endOffset && this.agreesWith(remote);
    const isBelow = hasRemoteRecords(remote) && reachesBack;
    const start = isBelow ? minOffset(log.logStartOffset, remote.startOffset) : log.logStartOffset;
    log.startMarker.set(start);
    log.flusher.directoryChanged();
    setLogStartOffset(log, start);
  }

  /** Raises the log start offset to the local one, because there are no remote records. */
  dropRemotePart(): void {
    const { log } = this;
    moveLogStart(log, localLogStartOffset(log));
    endRestart(log);
  }

  /** Makes the log one that is not tiered. */
  disable(): void {
    this.dropRemotePart();
    this.log.startMarker.set(undefined);
    this.log.flusher.directoryChanged();
  }

  /**
   * Whether the log continues the remote log: it reaches the remote end, and has not diverged below it. False while that is
   * unknown, so a caller that acts on a disagreement first calls `prepareComparison`.
   */
  agreesWith(remote: RemoteLogState): boolean {
    return this.#compare(remote) === true;
  }

  /** Returns undefined if `agreesWith` knows its result, and otherwise a promise for when to call this again. */
  prepareComparison(remote: RemoteLogState): Promise<void> | undefined {
    const agrees = this.#compare(remote);
    return typeof agrees === 'boolean' ? undefined : agrees;
  }

  #compare({ startOffset, endOffset, lastEpoch }: RemoteLogState): boolean | Promise<void> {
    const { logStartOffset, logEndOffset, epochs, isRestarting, segments, gapMarker, firstDirtyOffset } = this.log;
    if (isRestarting || logEndOffset < endOffset) return false;
    if (startOffset === endOffset) return true;
    if (logStartOffset >= endOffset) return (epochs.entries[0]?.epoch ?? lastEpoch) >= lastEpoch;
    // The local start of a log moves away from its log start only while it agrees.
    if (localLogStartOffset(this.log) >= endOffset) return true;
    const last = addOffset(endOffset, -1);
    if (epochs.epochAt(last) === lastEpoch) return true;
    // A leader that disagrees discards acknowledged records, so the epoch cache, which has no checksum, is not enough.
    const segment = segments.floor(last);
    const batch = segment && this.#last.find(segment, last);
    if (batch instanceof Promise) return batch;
    const header = batch?.header;
    if (header !== undefined && header.baseOffset <= last) return header.partitionLeaderEpoch === lastEpoch;
    // Compaction has removed the batch, and with it perhaps the only sign of its epoch.
    return endOffset <= maxOffset(gapMarker.offset, firstDirtyOffset) && epochs.epochAt(last) < lastEpoch;
  }

  /**
   * Measures the local records from offset `from` on. A batch that contains `from` counts in full. If `from` is inside a
   * segment, that segment counts only once a read in the background has found the batch.
   */
  backlog(from: Offset): UploadBacklog {
    const { segments, logEndOffset } = this.log;
    const all = from < logEndOffset ? segments.from(from) : [];
    const sizes = all.map((segment) => segment.size - (this.#positionOf(segment, from) ?? segment.size));
    const closed = sizes.slice(0, -1).filter((size) => size > 0);
    const closedBytes = closed.reduce((sum, size) => sum + size, 0);
    return { bytes: closedBytes + (sizes.at(-1) ?? 0), closedBytes, closedSegments: closed.length };
  }

  /** Undefined while it is being read. An unreadable segment counts as empty, so that size retention never deletes too much. */
  #positionOf(segment: LogSegment, from: Offset): number | undefined {
    if (from <= segment.baseOffset) return 0;
    const batch = this.#next.find(segment, from);
    return batch instanceof Promise ? undefined : (batch?.position ?? segment.size);
  }

  /** Returns the first closed segment that has a batch from offset `from` on. */
  firstClosedSegment(from: Offset): ClosedSegment | undefined {
    const all = this.log.segments.from(from);
    const index = all.slice(0, -1).findIndex((segment) => (this.#positionOf(segment, from) ?? 0) < segment.size);
    const [segment, next] = index < 0 ? [] : all.slice(index);
    if (segment === undefined || next === undefined) return undefined;
    const newerBytes = all.slice(index + 1).reduce((sum, { size }) => sum + size, 0);
    return { endOffset: next.baseOffset, retentionTimestamp: segment.largestTimestamp, newerBytes };
  }

  /** Returns the end of the last closed segment that ends at or below `upTo`, or the base of the first segment. */
  closedEnd(upTo: Offset): Offset {
    return this.log.segments.from(upTo)[0]?.baseOffset ?? this.log.logEndOffset;
  }

  /** When the active segment was created or, after a restart, opened; undefined if it has no record from `from` on. */
  activeSinceMs(from: Offset): number | undefined {
    const { segments, logEndOffset } = this.log;
    return segments.isEmpty || segments.active.size === 0 || from >= logEndOffset
      ? undefined
      : segments.active.createdAt;
  }

  /** Notes the end of a log that has records, with the producer state there. */
  mark(): UploadMark {
    return markLogEnd(this.log);
  }

  /**
   * Describes the batches from offset `from` to the end of the first closed segment that has any, or else to `mark`;
   * undefined if both are above `upTo`, which must not be above the last stable offset. Errors: OPERATION_NOT_ATTEMPTED
   * if the segment was deleted, truncated or replaced, CORRUPT_MESSAGE, KAFKA_STORAGE_ERROR.
   */
  uploadSource(from: Offset, upTo: Offset, mark?: UploadMark): Promise<Result<UploadSource | undefined>> {
    return findUploadSource(this.log, { from, upTo, mark }, this.isOpen);
  }

  /**
   * Deletes the uploaded segments that exceed the local retention, without moving the log start offset, and resolves to
   * their number. The log must be tiered. Calls must not overlap.
   */
  deleteUploadedSegments(retention: LocalRetention): Promise<number> {
    return deleteUploadedSegments(this.log, retention, this.isOpen);
  }

  /**
   * Replaces the log at once with an empty one that continues the remote log, and resolves when that is durable. After
   * a crash before then, the log is empty at offset 0.
   */
  restartAt(base: LogRestart): Promise<void> {
    return restartLog(this.log, base, this.isOpen);
  }

  /** Replaces a future log, which a crash discards anyway, with an empty one where the local part of `source` begins. */
  async startCopyOf({ log: source }: LogTiering): Promise<void> {
    await runSteps(this.#startCopyOf(source));
  }

  *#startCopyOf(source: LogState): ReadSteps<void> {
    const { segments, snapshots, epochs, purgeMarker } = source;
    const { offset, entries } = yield* readStable(source, () => {
      const { baseOffset } = segments.first;
      return snapshots.loadNewest(baseOffset, baseOffset);
    });
    const producers = withoutPurgedTransactions(source, offset, entries);
    startAtBase(this.log, { logStartOffset: source.logStartOffset, offset, epochs: epochs.entries, producers });
    this.log.purgeMarker.raiseTo(purgeMarker.offset);
  }

  /** Puts the epochs of the remote log before those that the log still has. */
  restoreEpochs(remote: readonly EpochEntry[]): void {
    const { epochs, logStartOffset, logEndOffset, flusher } = this.log;
    const local = epochs.entries;
    const knownFrom = local[0]?.startOffset ?? logEndOffset;
    epochs.clear();
    for (const { epoch, startOffset } of remote) if (startOffset < knownFrom) epochs.assign(epoch, startOffset);
    for (const { epoch, startOffset } of local) epochs.assign(epoch, startOffset);
    epochs.truncateFromStart(logStartOffset);
    flusher.epochsChanged();
  }
}
