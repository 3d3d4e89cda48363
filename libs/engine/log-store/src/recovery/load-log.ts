import { MalformedInput, unlessMalformed } from '@milena/bytes';
import { addOffset, maxOffset, minOffset, NO_EPOCH, ZERO_OFFSET, type Offset } from '@milena/model';
import type { Disk } from '@milena/platform';
import { LeaderEpochCache, ProducerState, type EpochEntry } from '@milena/replication';
import { finishSwaps } from '../compaction/swap-segments';
import { EpochRebuilder } from './epoch-rebuilder';
import { hasExpectedEpoch } from '../integrity/segment-reader';
import { LEADER_EPOCH_FILE } from '../state/log-flusher';
import { restoreEarlyEpochs } from './restore-early-epochs';
import { EpochMarker } from '../checkpoints/epoch-marker';
import { rewriteAfterFailedSync } from '../checkpoints/failed-sync';
import { parseLeaderEpochCheckpoint } from '../checkpoints/leader-epoch-checkpoint';
import { LogStartMarker } from '../checkpoints/log-start-marker';
import { MirrorMarker } from '../checkpoints/mirror-marker';
import { MissingRecords } from '../checkpoints/missing-records';
import { OffsetMarker } from '../checkpoints/offset-marker';
import { SegmentGaps } from '../segments/segment-gaps';
import { markedSegments, markSegment, OWN_MARKER_SUFFIX, unmarkSegment } from '../checkpoints/segment-markers';
import { StaleStateMarker } from '../checkpoints/stale-state-marker';
import { UnsyncedMarker } from '../checkpoints/unsynced-marker';
import { unlessCorrupt, type ScannedBatch } from '../segments/batch-scan';
import { LogSegment } from '../segments/log-segment';
import { hasMovedUp, type BatchSurroundings } from './moved-base-offset';
import { createPlaceholder, isPlaceholder } from '../segments/placeholder';
import type { LogRecovery } from '../state/partition-log-types';
import { ProducerSnapshots } from '../checkpoints/producer-snapshots';
import { quarantine } from '../segments/quarantine';
import { replayProducers } from '../producers/rebuild-producers';
import { isTornAppend, mayFollowInSegment, overflowsSegment, scanValidBatches } from './scan-valid-batches';
import { parseSegmentFileName, segmentFileName } from '../base/segment-files';
import { readAtStartup } from '../base/read-steps';
import { SegmentList } from '../segments/segment-list';
import { unsupportedMagicAt } from './unsupported-magic';
import { readTextFile } from '../checkpoints/small-file';
import type { PartitionLogOptions } from '../base/log-options';

/** A log that has been loaded and recovered, and is ready for appends. */
export interface LoadedLog {
  readonly segments: SegmentList;
  readonly epochs: LeaderEpochCache;
  readonly producers: ProducerState;
  readonly snapshots: ProducerSnapshots;
  readonly staleState: StaleStateMarker;
  readonly unsyncedMarker: UnsyncedMarker;
  readonly gapMarker: OffsetMarker;
  readonly segmentGaps: SegmentGaps;
  readonly startMarker: LogStartMarker;
  readonly mirrorMarker: MirrorMarker;
  readonly epochMarker: EpochMarker;
  /** The base offset of the last batch, if its leader epoch may have a flipped bit. */
  readonly doubtfulFrom: Offset | undefined;
  /** Closed segments that are placeholders, or whose indexes were rebuilt, and that may not be fsynced yet. */
  readonly rebuilt: readonly LogSegment[];
  readonly logStartOffset: Offset;
  readonly logEndOffset: Offset;
  /**
   * All records below this offset are durable: the given recovery point, at most the log end offset; after a clean
   * shutdown, the log end offset.
   */
  readonly recoveryPoint: Offset;
  readonly recovery: LogRecovery;
  /** Whether the partition directory is unchanged since a clean shutdown, so that everything in it is durable. */
  readonly isAsLeft: boolean;
}

/** The segments in a partition directory. */
interface ListedSegments {
  /** The base offsets, in ascending order. */
  readonly bases: readonly Offset[];
  /** The base offsets of the deleted segments after the last one. No placeholder can stand for them, as their end is unknown. */
  readonly deletedTail: readonly Offset[];
}

/** Deletes files left by interrupted operations, creates placeholders for deleted segments, and lists the segments. */
function listSegments(options: PartitionLogOptions): ListedSegments {
  const { disk, dir, logger } = options;
  for (const name of disk.list(dir)) {
    if (/\.(deleted|cleaned|tmp)$/.test(name) && !name.endsWith(OWN_MARKER_SUFFIX)) disk.removeFile(`${dir}/${name}`);
  }
  finishSwaps(disk, dir, logger);
  const names = disk.list(dir);
  const files = names.map(parseSegmentFileName).filter((file) => file !== undefined);
  const bases = new Set(files.filter(({ kind }) => kind === 'log').map((file) => file.offset));
  const found = [...bases];
  const deletedTail: Offset[] = [];
  for (const baseOffset of markedSegments(names).filter((base) => !bases.has(base))) {
    logger.error('segment file was deleted', { directory: dir, baseOffset });
    const next = found.find((base) => base > baseOffset);
    if (next === undefined) deletedTail.push(baseOffset);
    else {
      createPlaceholder(options, baseOffset, disk.modifiedMs(`${dir}/${segmentFileName(next, 'log')}`));
      bases.add(baseOffset);
    }
  }
  for (const { offset: at, kind } of files) {
    const isOrphan = kind.endsWith('index') && !bases.has(at);
    if (!isOrphan) continue;
    logger.warn('deleting index file of a missing log segment: the records of the segment are lost', {
      directory: dir,
      baseOffset: at,
    });
    disk.removeFile(`${dir}/${segmentFileName(at, kind)}`);
  }
  return { bases: [...bases].sort((left, right) => left - right), deletedTail };
}

/** Loads leader-epoch-checkpoint. Returns undefined if the file is missing or corrupt. */
function loadEpochs(disk: Disk, dir: string): LeaderEpochCache | undefined {
  const text = readTextFile(disk, `${dir}/${LEADER_EPOCH_FILE}`);
  return text === undefined ? undefined : unlessMalformed(() => new LeaderEpochCache(parseLeaderEpochCheckpoint(text)));
}

/** Throws when the bytes at `position` are not corrupt, but in a format or at an offset that Milena cannot read. */
function rejectUnsupported(
  segment: LogSegment,
  position: number,
  { isDurable, next }: { readonly isDurable: boolean; readonly next: LogSegment | undefined },
): void {
  const { file, baseOffset } = segment;
  if (next !== undefined && overflowsSegment(file, position, { baseOffset, endOffset: next.baseOffset })) {
    throw new Error(
      `Cannot load ${segment.path('log')}: the batch at position ${position} is more than 2^31 offsets above the ` +
        'base offset. Open the log with Apache Kafka, which splits such a segment when it recovers or compacts it.',
    );
  }
  const magic = unsupportedMagicAt(file, position, isDurable);
  if (magic === undefined) return;
  throw new Error(
    `Cannot load ${segment.path('log')}: position ${position} holds message format v${magic}, and only v2 is supported. ` +
      'Move the partition directory out of the log directory, and copy its records from Apache Kafka with a client.',
  );
}

/** The end offset of a segment if it has no offset gaps, computed without the base offsets of its batches. */
function endWithoutGaps(segment: LogSegment): number {
  let end: number = segment.baseOffset;
  readAtStartup(
    segment.scanFrom(segment.baseOffset, ({ header }) => void (end += header.nextOffset - header.baseOffset)),
  );
  return end;
}

/** Makes a segment that ends at offset `end` count as corrupt from its start, until a scan has found the ranges. */
function markCorrupt(segment: LogSegment, end: Offset): void {
  const { baseOffset, size } = segment;
  const range = { segmentBaseOffset: baseOffset, position: 0, bytes: size, from: baseOffset, upTo: end };
  segment.corruptRanges = [{ ...range, reason: 'not scanned yet' }];
}

/** Loads a log, and validates and repairs the parts that may be corrupt, following the rules of Kafka's LogLoader. */
class LogLoader {
  readonly #segments = new SegmentList();
  readonly #epochs: LeaderEpochCache;
  readonly #checkpointedEpochs: readonly EpochEntry[];
  readonly #epochRebuilder: EpochRebuilder;
  readonly #rebuildsEpochs: boolean;
  /** The checkpointed leader epoch of the stored log start offset. */
  readonly #epochAtStart: number;
  readonly #marker: UnsyncedMarker;
  readonly #gapMarker: OffsetMarker;
  readonly #segmentGaps: SegmentGaps;
  readonly #startMarker: LogStartMarker;
  readonly #mirrorMarker: MirrorMarker;
  readonly #epochMarker: EpochMarker;
  /** The log start offset that was stored. Unless the log is tiered, its first segment may raise it. */
  readonly #storedStart: Offset;
  /** The checkpointed recovery point, or the marker if that is lower: a truncation may be newer than the checkpoint. */
  readonly #recoveryPoint: Offset;
  #end = ZERO_OFFSET;
  /** Leader epoch of the last validated batch. */
  #epoch = NO_EPOCH;
  readonly #scanned: LogSegment[] = [];
  /** Last offset in the offset index of the segment scanned last, before the index was rebuilt; -1 without an entry. */
  #lastIndexedOffset = -1;
  /** End of the last accepted offset gap. The recovery point must not stay below it, or the next start rejects the gap. */
  #lastGapEnd = ZERO_OFFSET;
  #truncatedBytes = 0;
  /** True if there are no log files, or all are empty although their indexes have entries. */
  #wasEmptied = false;
  /** Whether the loader created the first segment of the log. */
  #isNew = false;

  constructor(private readonly options: PartitionLogOptions) {
    const { disk, dir, recoveryRules, recoveryPoint } = options;
    const names = disk.list(dir);
    this.#marker = new UnsyncedMarker(options, names);
    this.#gapMarker = new OffsetMarker(options, 'gaps', names);
    this.#segmentGaps = new SegmentGaps(options, names);
    this.#startMarker = new LogStartMarker(options, names);
    this.#mirrorMarker = new MirrorMarker(options, names);
    this.#epochMarker = new EpochMarker(options, names);
    this.#storedStart = this.#startMarker.offset ?? options.logStartOffset ?? ZERO_OFFSET;
    this.#recoveryPoint = minOffset(recoveryPoint, this.#marker.offset ?? recoveryPoint);
    const epochs = recoveryRules === undefined ? loadEpochs(disk, dir) : undefined;
    this.#epochs = epochs ?? new LeaderEpochCache();
    this.#checkpointedEpochs = [...this.#epochs.entries];
    this.#epochRebuilder = new EpochRebuilder(this.#epochs, this.#epochMarker.found);
    this.#rebuildsEpochs = epochs === undefined;
    this.#epochAtStart = this.#epochs.epochAt(this.#storedStart);
  }

  load(): LoadedLog {
    const { disk, dir, logger, cleanShutdown, clock } = this.options;
    const { bases, deletedTail } = listSegments(this.options);
    const snapshots = new ProducerSnapshots(disk, dir, logger);
    const firstUnsynced = bases.findLast((base) => base <= this.#recoveryPoint) ?? ZERO_OFFSET;
    const all = bases.map((base) => new LogSegment(disk, dir, base, clock.wallMs()));
    this.#wasEmptied = all.every((segment) => segment.wasEmptied);
    try {
      for (const [index, segment] of all.entries()) {
        const isSuspect = !cleanShutdown && segment.baseOffset >= firstUnsynced;
        if (this.#loadSegment(segment, isSuspect, all[index + 1])) continue;
        this.#dropFrom(all.slice(index + 1));
        break;
      }
      this.#epochRebuilder.finish();
    } catch (error) {
      for (const segment of all) segment.close().catch(() => undefined);
      throw error;
    }
    if (this.#segments.all.length === 0) this.#createFirst(this.#storedStart);
    // Snapshots above the recovery point may describe batches that were truncated later.
    // The one at the start of a tiered log is durable, and nothing else has the producers of the remote records.
    const durableAt = this.#startMarker.offset === undefined ? undefined : this.#segments.first.baseOffset;
    if (!cleanShutdown) snapshots.removeWhere((at) => at > this.#recoveryPoint && at !== durableAt);
    const loaded = this.#finish(snapshots, deletedTail.length > 0);
    // The proof of the loss is replaced before it is removed.
    if (deletedTail.length > 0 && loaded.recovery.lostDurableData) new MissingRecords(disk, dir).createMarked();
    for (const base of deletedTail) unmarkSegment(this.options, base);
    for (const { baseOffset } of this.#segments.all) markSegment(this.options, baseOffset);
    return loaded;
  }

  /**
   * Adds a segment to the log. Returns false if it was truncated or dropped, in which case all later segments must be
   * dropped.
   */
  #loadSegment(segment: LogSegment, isSuspect: boolean, next: LogSegment | undefined): boolean {
    const isLast = next === undefined;
    if (this.#segments.all.length > 0 && !this.#mayFollow(segment)) {
      this.#dropFrom([segment]);
      return false;
    }
    this.#segments.push(segment);
    segment.isPlaceholder = !isLast && this.options.isCheckpointed === true && isPlaceholder(segment.file);
    if (next !== undefined && segment.isPlaceholder) {
      markCorrupt(segment, next.baseOffset);
      // A repair accepts only batches with the expected leader epochs.
      const isInside = ({ startOffset }: EpochEntry) =>
        startOffset >= segment.baseOffset && startOffset < next.baseOffset;
      this.#epochRebuilder.addMissing(this.#checkpointedEpochs.filter(isInside));
      this.#end = next.baseOffset;
      return true;
    }
    const end =
      isSuspect || !readAtStartup(segment.hasSaneIndexes())
        ? undefined
        : isLast
          ? this.#trustedEnd(segment)
          : segment.baseOffset;
    if (end === undefined && !isSuspect && !isLast && this.#retainsCorrupt(segment, next)) return true;
    // If only the indexes need rebuilding, leave the epoch cache alone: it is correct and also covers later segments.
    if (end === undefined) return this.#recover(segment, next, isSuspect || this.#rebuildsEpochs);
    this.#end = end;
    return !this.#rebuildsEpochs || this.#assignEpochs(segment) || this.#recover(segment, next, true);
  }

  /** Returns the end offset of a segment that needs no recovery, or undefined if its tail turns out to be corrupt. */
  #trustedEnd(segment: LogSegment): Offset | undefined {
    const { recoveryPoint } = this.options;
    let end = segment.baseOffset;
    let isLastInPlace = true;
    const visit = (batch: ScannedBatch): void => {
      // The scan begins at the batch of the last index entry, which has confirmed its offset.
      const isIndexed = batch.position === segment.offsetIndex.last?.position;
      isLastInPlace =
        isIndexed ||
        (mayFollowInSegment(batch.header, end, segment.baseOffset) &&
          !hasMovedUp(segment, batch, this.#surroundings(end, undefined)));
      end = batch.header.nextOffset;
    };
    try {
      readAtStartup(segment.scanFrom(segment.offsetIndex.lastOffset, visit));
      // No CRC covers a base offset, and that of the last batch decides which offset the next record gets. If the end
      // offset has other evidence, the batch before the last one is corrupt, and the scrubber repairs it.
      return isLastInPlace || end === recoveryPoint || end === endWithoutGaps(segment) ? end : undefined;
    } catch (error) {
      if (error instanceof MalformedInput) return undefined;
      throw error;
    }
  }

  #surroundings(previousEnd: Offset, nextSegment: LogSegment | undefined): BatchSurroundings {
    return {
      previousEnd,
      nextSegment,
      mayLackTail: nextSegment !== undefined && nextSegment.baseOffset > this.#closedSegmentsDurableUpTo(),
      recoveryPoint: this.options.recoveryPoint,
      durableEnd: this.#recoveryPoint,
      cleanShutdown: this.options.cleanShutdown,
      gapsEnd: this.#gapMarker.offset,
    };
  }

  /**
   * Whether a closed, fsynced segment has corrupt batches and stays in the log as it is. Truncating there would discard
   * all later records, which may be the last copy, while the scrubber can repair the segment from another replica.
   */
  #retainsCorrupt(segment: LogSegment, next: LogSegment): boolean {
    const { isCheckpointed, logger } = this.options;
    const end = next.baseOffset;
    if (isCheckpointed !== true || this.#rebuildsEpochs) return false;
    let validBytes = 0;
    for (const { header, position } of scanValidBatches(segment.file, segment.baseOffset)) {
      if (header.nextOffset > end || !hasExpectedEpoch({ epochs: this.#epochs }, header)) break;
      validBytes = position + header.sizeInBytes;
    }
    if (validBytes === segment.size) return false;
    rejectUnsupported(segment, validBytes, { isDurable: true, next });
    logger.error('closed log segment is corrupt; it stays in the log for repair', {
      file: segment.path('log'),
      position: validBytes,
    });
    markCorrupt(segment, end);
    this.#end = segment.baseOffset;
    return true;
  }

  /**
   * Whether a segment can follow the log loaded so far. Kafka's log cleaner leaves offset gaps between segments, and so does
   * a power failure that loses the unsynced tail of one segment but not the next segment. A gap after a scanned segment is
   * therefore accepted only if a marker records it, or if the log has no unsynced write of Milena's there and that segment's
   * index shows no lost batch.
   */
  #mayFollow({ baseOffset }: LogSegment): boolean {
    if (baseOffset <= this.#end) return baseOffset === this.#end;
    if (this.#scanned.at(-1) !== this.#segments.active) return true;
    if (this.#segmentGaps.has({ from: this.#end, to: baseOffset })) return true;
    const wasIndexed = this.#lastIndexedOffset >= this.#end && this.#lastIndexedOffset < baseOffset;
    if (baseOffset > this.#closedSegmentsDurableUpTo() || wasIndexed) return false;
    this.#lastGapEnd = baseOffset;
    return true;
  }

  /** The offset up to which no closed segment can have lost an unsynced write. */
  #closedSegmentsDurableUpTo(): number {
    const { cleanShutdown, isCheckpointed, recoveryPoint } = this.options;
    if (cleanShutdown) return Infinity;
    // Without the marker, an unsynced closed segment is Kafka's. The checkpoints may not cover its cleaner's gaps yet.
    return isCheckpointed === true ? (this.#marker.offset ?? Infinity) : recoveryPoint;
  }

  /**
   * Rebuilds the leader epochs from the batch headers of a segment that needs no recovery. Returns false if it is
   * corrupt.
   */
  #assignEpochs(segment: LogSegment): boolean {
    try {
      readAtStartup(segment.scanFrom(segment.baseOffset, ({ header }) => this.#epochRebuilder.add(header)));
      return true;
    } catch (error) {
      if (error instanceof MalformedInput) return false;
      throw error;
    }
  }

  /**
   * Recovers a segment: validates every batch, rebuilds indexes and epochs, and truncates at the first invalid batch.
   * Returns false if it truncated.
   */
  #recover(segment: LogSegment, next: LogSegment | undefined, takesEpochs: boolean): boolean {
    const { config, cleanShutdown, recoveryPoint, recoveryRules, logger, dir } = this.options;
    this.#lastIndexedOffset = segment.offsetIndex.last?.lastOffset ?? -1;
    segment.resetIndexes();
    if (takesEpochs) this.#epochRebuilder.restartAt(segment.baseOffset);
    this.#scanned.push(segment);
    let validBytes = 0;
    let end = segment.baseOffset;
    let gapsEnd = ZERO_OFFSET;
    for (const { header, position } of scanValidBatches(segment.file, segment.baseOffset)) {
      if (recoveryRules?.accepts(header, { offset: end, epoch: this.#epoch }) === false) break;
      // The owner acknowledges only flushed batches, whose epoch the marker has.
      if (recoveryRules !== undefined && this.#epochMarker.isOneBitOff(header)) break;
      if (hasMovedUp(segment, { header, position }, this.#surroundings(end, next))) break;
      if (header.baseOffset > end) gapsEnd = header.nextOffset;
      segment.indexBatch(header, position, config.indexIntervalBytes);
      if (takesEpochs) this.#epochRebuilder.add(header);
      validBytes = position + header.sizeInBytes;
      end = header.nextOffset;
      this.#epoch = header.partitionLeaderEpoch;
    }
    this.#end = end;
    // A power failure may have lost the marker, and a truncation may remove the batch that has confirmed a gap.
    this.#gapMarker.raiseTo(gapsEnd);
    const invalidBytes = segment.size - validBytes;
    if (invalidBytes === 0) return true;
    rejectUnsupported(segment, validBytes, { isDurable: cleanShutdown || end < this.#recoveryPoint, next });
    recoveryRules?.beforeCut(end, segment.path('log'));
    logger.warn('truncating log at first invalid batch during log recovery', {
      directory: dir,
      offset: end,
      bytes: invalidBytes,
      recoveryPoint,
    });
    if (!isTornAppend(segment.file, validBytes)) quarantine(this.options, segment, validBytes);
    segment.truncate(validBytes, end);
    this.#truncatedBytes += invalidBytes;
    return false;
  }

  /** Quarantines the segments that follow the point where recovery ended the log. */
  #dropFrom(dropped: readonly LogSegment[]): void {
    const { logger, dir, recoveryRules } = this.options;
    for (const segment of dropped.toReversed()) {
      recoveryRules?.beforeCut(this.#end, segment.path('log'));
      this.#truncatedBytes += segment.size;
      logger.warn('removing segment beyond the recovered log end offset', {
        directory: dir,
        baseOffset: segment.baseOffset,
        bytes: segment.size,
      });
      unmarkSegment(this.options, segment.baseOffset);
      quarantine(this.options, segment, 'entire-file');
      this.#remove(segment);
    }
  }

  #createFirst(at: Offset): void {
    this.#isNew = true;
    const { disk, dir, clock } = this.options;
    this.#segments.push(new LogSegment(disk, dir, at, clock.wallMs()));
    this.#end = at;
  }

  #finish(snapshots: ProducerSnapshots, lostLastSegment: boolean): LoadedLog {
    const { recoveryPoint, cleanShutdown, disk, dir, logger } = this.options;
    // The checkpointed recovery point may predate a truncation, unless a clean shutdown wrote it.
    const isLoss = this.#truncatedBytes > 0 || this.#wasEmptied || cleanShutdown;
    const isShort = maxOffset(this.#end, this.#storedStart) < recoveryPoint;
    // Only after a clean shutdown does the recovery point show whether a deleted last segment had records.
    const lostDurableData = (isLoss && isShort) || (lostLastSegment && !cleanShutdown);
    if (isShort)
      logger.warn('log end offset is below the checkpointed recovery point; flushed records may be lost', {
        directory: dir,
        logEndOffset: this.#end,
        recoveryPoint,
      });
    const localStart = maxOffset(this.#storedStart, this.#segments.first.baseOffset);
    const start = this.#startMarker.offset ?? localStart;
    if (start > this.#end) {
      // Retention or DeleteRecords had already deleted all remaining records before the broker stopped.
      for (const segment of this.#segments.takeAll()) this.#remove(segment);
      this.#createFirst(start);
    }
    const rebuilt = this.#scanned.filter((segment) => this.#segments.isClosed(segment));
    for (const segment of rebuilt) segment.deactivate();
    const placeholders = this.#segments.all.filter((segment) => segment.isPlaceholder);
    const editsEpochs = [
      this.#epochs.truncateFromEnd(this.#end),
      this.#epochs.truncateFromStart(start),
      restoreEarlyEpochs({ segments: this.#segments, epochs: this.#epochs, localStart, end: this.#end }),
    ].includes(true);
    // In a tiered log without records, only this epoch shows whether the deleted ones were those of the remote log.
    if (this.#startMarker.offset === this.#end && this.#epochAtStart !== NO_EPOCH)
      this.#epochs.assign(this.#epochAtStart, start);
    const producers = new ProducerState(this.#mirrorMarker);
    snapshots.removeWhere((at) => at > this.#end);
    this.#segmentGaps.removeStale(this.#segments);
    const unindexed = this.#scanned.filter((segment) => this.#segments.all.includes(segment));
    rewriteAfterFailedSync(
      disk,
      dir,
      unindexed.map(({ file }) => file),
    );
    const segments = this.#segments;
    const purgeMarker = new OffsetMarker(this.options, 'purged', disk.list(dir));
    const { config, firstDirtyOffset = ZERO_OFFSET } = this.options;
    const log = { purgeMarker, firstDirtyOffset, config, options: this.options };
    const rebuild = { producers, snapshots, segments, localStart, unindexed, log };
    const staleState = StaleStateMarker.read(disk, dir);
    // The scrubber repairs these at once. A consumer that waits for a skipped marker would never read and report it.
    for (const segment of readAtStartup(replayProducers(rebuild))) {
      markCorrupt(segment, segments.endOf(segments.all.indexOf(segment), this.#end));
      staleState.lowerWithoutSync(segment.baseOffset);
    }
    for (const segment of segments.all) readAtStartup(segment.loadFirstTimestamp());
    const durableEnd = minOffset(maxOffset(this.#recoveryPoint, this.#lastGapEnd), this.#end);
    return {
      segments,
      epochs: this.#epochs,
      producers,
      snapshots,
      staleState,
      unsyncedMarker: this.#marker,
      gapMarker: this.#gapMarker,
      segmentGaps: this.#segmentGaps,
      startMarker: this.#startMarker,
      mirrorMarker: this.#mirrorMarker,
      epochMarker: this.#epochMarker,
      doubtfulFrom: this.#doubtfulFrom(),
      rebuilt: [...rebuilt, ...placeholders],
      logStartOffset: start,
      logEndOffset: this.#end,
      recoveryPoint: cleanShutdown && this.#truncatedBytes === 0 ? this.#end : durableEnd,
      isAsLeft: cleanShutdown && this.#scanned.length === 0 && !this.#rebuildsEpochs && !editsEpochs && !this.#isNew,
      recovery: { scannedSegments: this.#scanned.length, truncatedBytes: this.#truncatedBytes, lostDurableData },
    };
  }

  /**
   * Finds a last batch that alone contradicts the epoch marker, in one bit. Either that bit has flipped, or the batch began
   * an epoch and a crash has lost the change of the marker. No later batch decides, so the batch keeps its epoch.
   */
  #doubtfulFrom(): Offset | undefined {
    const { found } = this.#epochMarker;
    if (this.#end === 0) return undefined;
    const last = addOffset(this.#end, -1);
    if ([NO_EPOCH, this.#epochs.epochAt(last)].includes(found.epochAt(last))) return undefined;
    const segment = this.#segments.floor(last);
    const header = segment && readAtStartup(unlessCorrupt(segment.find(last)))?.header;
    if (header === undefined || !this.#epochMarker.isOneBitOff(header)) return undefined;
    const { baseOffset, partitionLeaderEpoch: epoch } = header;
    const before = baseOffset === 0 ? undefined : addOffset(baseOffset, -1);
    const isConfirmed =
      before !== undefined && this.#epochs.epochAt(before) === epoch && found.epochAt(before) !== epoch;
    return isConfirmed ? undefined : baseOffset;
  }

  #remove(segment: LogSegment): void {
    const { logger, dir } = this.options;
    segment.markDeleted();
    segment.remove(this.options.queue).catch((error: unknown) =>
      logger.error('failed to delete segment; its files stay on disk until the next start', {
        directory: dir,
        error,
      }),
    );
  }
}

/**
 * Opens the segments of a partition directory and makes indexes, leader epochs and producer state consistent with their
 * batches.
 */
export function loadLog(options: PartitionLogOptions): LoadedLog {
  return new LogLoader(options).load();
}
