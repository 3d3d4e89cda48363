import { MalformedInput } from '@milena/bytes';
import { failure, maxOffset, success, type Offset, type Result } from '@milena/model';
import { DiskError } from '@milena/platform';
import { localLogStartOffset } from '../state/log-start';
import type { LogState } from '../state/log-state';
import { awaitSteps } from '../base/read-steps';
import { rollLog } from '../changes/roll-log';
import type { LogSegment } from '../segments/log-segment';
import { checkPart, deletedPart, type CheckedPart } from './check-part';
import type { CorruptRange } from '../segments/corrupt-range';
import { findDeletedSegments, restoreSegmentFile } from './deleted-segments';
import { discardCorrupt, type DiscardedRange, type DiscardRequest } from './discard-corrupt';
import { IndexCheck } from './index-check';
import { readCopy, type RangeCopy } from './read-copy';
import { rebuildDerivedState, type RebuildRequest } from './rebuild-derived-state';
import { repairSegment, type RepairRequest } from './repair-segment';
import { rewriteSegment } from './rewrite-segment';
import { ScanInterrupted, SegmentReader, type Pause } from './segment-reader';
import { TransactionIndexCheck } from './transaction-index-check';
import { walkSegment } from './walk-segment';

/** A segment's corruption beyond this many ranges is recorded as one range. */
const RANGES_MAX = 1024;

/** The result of scanning one segment. */
export interface SegmentScan {
  readonly bytes: number;
  readonly corruptRanges: readonly CorruptRange[];
  /** False if the segment is closed and has only intact batches, but its offset or time index does not match them. */
  readonly hasIntactIndexes: boolean;
  /** False if the segment has only intact batches, but its transaction index fails its checksum or contradicts them. */
  readonly hasIntactTransactionIndex: boolean;
}

/**
 * Finds and repairs corruption in one log (decision 66). All reads are off the event loop. A method returns
 * OPERATION_NOT_ATTEMPTED if it was cancelled or the segment changed meanwhile, and KAFKA_STORAGE_ERROR after an I/O
 * error. `at` is any offset in the segment. Calls of `repair`, `discardCorrupt`, `restoreFile` and `rebuildIndexes` must
 * not overlap.
 */
export class LogIntegrity {
  constructor(
    private readonly log: LogState,
    private readonly isOpen: () => boolean,
  ) {}

  /** The base offsets of the segments, ascending. The last segment is the active one. */
  segmentOffsets(): readonly Offset[] {
    return this.log.segments.all.map(({ baseOffset }) => baseOffset);
  }

  /** The corrupt ranges that scans or the start have found and that are still in the log. */
  corruptRanges(): readonly CorruptRange[] {
    return this.log.segments.all.flatMap(({ corruptRanges }) => corruptRanges);
  }

  /** Checks every byte of a segment and records its corrupt ranges. */
  scan(at: Offset, pause: Pause): Promise<Result<SegmentScan>> {
    return this.#onSegment(at, async (segment) => {
      const reader = new SegmentReader(this.log, segment, pause);
      const isClosed = this.log.segments.isClosed(segment);
      const indexes = isClosed ? await IndexCheck.open(reader) : undefined;
      const transactions = isClosed ? await TransactionIndexCheck.open(reader) : undefined;
      const ranges: CorruptRange[] = [];
      for await (const part of walkSegment(reader)) {
        const last = 'header' in part || ranges.length < RANGES_MAX ? undefined : ranges.pop();
        if ('header' in part) {
          indexes?.visit(part);
          transactions?.visit(part);
        } else if (last === undefined) ranges.push(part);
        else ranges.push({ ...last, upTo: part.upTo, bytes: part.position + part.bytes - last.position });
      }
      const matchesChecksum = await awaitSteps(segment.transactionIndex.isIntact()).finally(() => reader.check());
      segment.corruptRanges = ranges;
      const hasIntactIndexes = ranges.length > 0 || indexes?.isIntact !== false;
      const hasIntactTransactionIndex = ranges.length > 0 || (matchesChecksum && transactions?.isIntact !== false);
      return { bytes: reader.size, corruptRanges: ranges, hasIntactIndexes, hasIntactTransactionIndex };
    });
  }

  /** Returns the base offsets of the segments whose log file another process has deleted since the log was opened. */
  deletedSegments(): Promise<Result<readonly Offset[]>> {
    return this.#onSegment(this.log.logStartOffset, async () => {
      const { segments } = await findDeletedSegments(this.log);
      return this.isOpen() ? segments.map(({ baseOffset }) => baseOffset) : [];
    });
  }

  /**
   * If a segment is one of `deletedSegments`, writes its log file again from the open descriptor, or else replaces it with a
   * placeholder, which the next `scan` finds corrupt. Rolls an active segment.
   */
  restoreFile(at: Offset, pause: Pause): Promise<Result<void>> {
    return this.#onSegment(at, async (segment) => {
      const deleted = await findDeletedSegments(this.log);
      if (!deleted.segments.includes(segment) || !this.isOpen()) return;
      const { logger, dir } = this.log.options;
      logger.error('segment file was deleted', { directory: dir, baseOffset: segment.baseOffset });
      if (segment === this.log.segments.active) rollLog(this.log);
      await this.#flush(segment);
      await restoreSegmentFile(new SegmentReader(this.log, segment, pause), deleted);
    });
  }

  /** Checks a few megabytes from `from` on, below `upTo`. Unlike `scan`, it records nothing. */
  checkPart(from: Offset, upTo: Offset, pause: Pause): Promise<Result<CheckedPart>> {
    return this.#onSegment(from, async (segment) => {
      const isFirstPart = from <= maxOffset(segment.baseOffset, localLogStartOffset(this.log));
      const reader = new SegmentReader(this.log, segment, pause);
      // An open descriptor still reads a deleted file, whose records the next stop would lose.
      const isDeleted = isFirstPart && (await findDeletedSegments(this.log)).segments.includes(segment);
      reader.check();
      return isDeleted ? deletedPart(reader, from, upTo) : checkPart(reader, from, upTo);
    });
  }

  /**
   * Reads verified batches for another replica's repair; none if this log does not have the offsets. The caller must limit
   * `upTo` to the high watermark, or for a discard to the log end offset.
   */
  readCopy(from: Offset, upTo: Offset): Promise<Result<RangeCopy>> {
    if (from < localLogStartOffset(this.log) || from >= upTo || upTo > this.log.logEndOffset) {
      const { firstDirtyOffset } = this.log;
      return Promise.resolve(
        success({ records: Buffer.alloc(0), nextOffset: from, firstDirtyOffset, corruptUpTo: undefined }),
      );
    }
    return this.#onSegment(from, (segment) => readCopy(SegmentReader.correctingEpochs(this.log, segment), from, upTo));
  }

  /** Repairs as many of a segment's corrupt ranges as possible; `corruptRanges` shows the rest. Rolls an active segment. */
  repair(at: Offset, request: RepairRequest): Promise<Result<void>> {
    return this.#onSegment(at, async (segment) => {
      if (segment.corruptRanges.length === 0) return;
      if (segment === this.log.segments.active) rollLog(this.log);
      await this.#flush(segment);
      const pause: Pause = async (bytes) => (await request.pause(bytes)) && this.isOpen();
      await repairSegment(this.log, segment, { ...request, pause });
    });
  }

  /**
   * Replaces a segment's corrupt ranges even where no replica has a copy (decision 73). Rolls an active segment. Handle
   * later segments first: the earlier corrupt ranges show where the producer state cannot be trusted.
   */
  discardCorrupt(at: Offset, request: DiscardRequest): Promise<Result<readonly DiscardedRange[]>> {
    return this.#onSegment(at, async (segment) => {
      if (!request.validateOnly) {
        if (segment === this.log.segments.active) rollLog(this.log);
        await this.#flush(segment);
      }
      const pause: Pause = async (bytes) => (await request.pause(bytes)) && this.isOpen();
      return discardCorrupt(new SegmentReader(this.log, segment, pause), request);
    });
  }

  /** Makes `rebuildDerivedState` due from a segment on, which stops compaction until then. Must not overlap with `repair`. */
  markStateStale(at: Offset): Promise<Result<void>> {
    return this.#onSegment(at, ({ baseOffset }) => this.log.staleState.lowerTo(baseOffset));
  }

  /**
   * Whether `rebuildDerivedState` is due: after a repair, a discard, `markStateStale`, or a replay that has skipped a corrupt
   * batch. Survives a restart.
   */
  get hasStaleState(): boolean {
    return this.log.staleState.offset !== undefined;
  }

  /**
   * Rebuilds the producer state, the producer snapshots and the transaction indexes from the first repaired segment on.
   * They lack the repaired batches if a start or a truncation derived them meanwhile. Must not overlap with `repair`.
   */
  rebuildDerivedState(request: RebuildRequest): Promise<Result<void>> {
    const { staleState, logStartOffset } = this.log;
    return this.#onSegment(logStartOffset, async () => {
      const staleFrom = staleState.offset;
      if (staleFrom === undefined) return;
      const pause: Pause = async (bytes) => (await request.pause(bytes)) && this.isOpen();
      await rebuildDerivedState(this.log, staleFrom, { ...request, pause }, this.isOpen);
      if (this.isOpen() && staleState.offset === staleFrom) staleState.clear();
    });
  }

  /** Rewrites a closed segment, with a new offset index and time index. */
  rebuildIndexes(at: Offset, pause: Pause): Promise<Result<void>> {
    return this.#onSegment(at, async (segment) => {
      await this.#flush(segment);
      await rewriteSegment(new SegmentReader(this.log, segment, pause), [], []);
    });
  }

  /** A rewrite takes a segment away from the flusher, so the segment and its transaction index must be durable first. */
  async #flush(segment: LogSegment): Promise<void> {
    await this.log.flusher.flush();
    if (!this.isOpen() || !this.log.segments.isClosed(segment)) throw new ScanInterrupted('the log changed');
  }

  async #onSegment<T>(at: Offset, work: (segment: LogSegment) => Promise<T>): Promise<Result<T>> {
    const [segment] = this.log.segments.from(at);
    try {
      if (segment === undefined || !this.isOpen()) throw new ScanInterrupted('the log is empty or closed');
      return success(await work(segment));
    } catch (error) {
      if (error instanceof ScanInterrupted) return failure('OPERATION_NOT_ATTEMPTED', error.message);
      if (error instanceof DiskError || error instanceof MalformedInput)
        return failure('KAFKA_STORAGE_ERROR', error.message);
      throw error;
    }
  }
}
