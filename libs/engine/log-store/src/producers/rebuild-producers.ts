import { MalformedInput } from '@milena/bytes';
import { maxOffset, NO_PRODUCER_ID, type Offset } from '@milena/model';
import { verifyCrc } from '@milena/record-batch';
import type { ProducerState } from '@milena/replication';
import { expireProducersEarly, type ProducerExpiry } from './expire-producers-early';
import type { LogState } from '../state/log-state';
import { loggedBatch, updateProducerState, type LoggedBatch } from './logged-batch';
import type { BatchBoundary } from '../segments/batch-boundary';
import { scanHeaders, type ScannedBatch } from '../segments/batch-scan';
import type { LogSegment } from '../segments/log-segment';
import type { ProducerSnapshots } from '../checkpoints/producer-snapshots';
import { readBytes, type ReadSteps } from '../base/read-steps';
import type { SegmentList } from '../segments/segment-list';

/** The bytes of a segment whose batches are replayed together. */
const STEP_BYTES = 128 * 1024;

/** The inputs of a producer state rebuild, and the state to fill. */
export interface ProducerRebuild {
  readonly producers: ProducerState;
  readonly snapshots: ProducerSnapshots;
  readonly segments: SegmentList;
  /** The local log start offset. */
  readonly localStart: Offset;
  /** Segments whose transaction index must be rebuilt, in ascending order. */
  readonly unindexed?: readonly LogSegment[];
  /** Compaction may have removed transaction markers below the purge offset and the first dirty offset of this log. */
  readonly log: Pick<LogState, 'purgeMarker' | 'firstDirtyOffset'> & ProducerExpiry;
  /** The batch boundary at which the replay ends, because the log is about to be truncated there. Default: the log end. */
  readonly upTo?: BatchBoundary & { readonly segment: LogSegment };
}

/**
 * Rebuilds the producer state from the newest valid snapshot and all batches after it. Returns the segments in which it
 * skipped corrupt batches: the state may be wrong until they are repaired.
 */
export function* replayProducers(rebuild: ProducerRebuild): ReadSteps<ReadonlySet<LogSegment>> {
  const { producers, snapshots, segments, localStart, unindexed = [], log, upTo } = rebuild;
  const newest = yield* snapshots.loadNewest(localStart, upTo?.offset ?? unindexed[0]?.baseOffset);
  const compactedUpTo = maxOffset(log.purgeMarker.offset, log.firstDirtyOffset);
  // A transaction whose marker compaction has removed since the snapshot would stay open for ever.
  const isOutdated = newest.offset < compactedUpTo && newest.entries.some((each) => each.currentTxnFirstOffset >= 0);
  const snapshot = isOutdated ? { offset: localStart, entries: [] } : newest;
  producers.restore(snapshot.entries);
  for (const segment of unindexed) segment.transactionIndex.clear();
  const corrupt = new Set<LogSegment>();
  const replayed = segments.from(snapshot.offset).filter(({ baseOffset }) => baseOffset <= (upTo?.offset ?? Infinity));
  for (const [index, segment] of replayed.entries()) {
    const indexed = unindexed.includes(segment) ? segment : undefined;
    const range = {
      segment,
      from: snapshot.offset,
      end: segment === upTo?.segment ? upTo.position : segment.size,
      // Recovery has just verified the segments that it left unindexed.
      closedAt: indexed === undefined ? replayed[index + 1]?.baseOffset : undefined,
    };
    let { position } = yield* segment.boundaryBefore(snapshot.offset);
    while (position < range.end) {
      const { batches, next, hasSkipped } = yield* readBatches(range, position);
      for (const batch of batches) updateProducerState(producers, batch, indexed);
      expireProducersEarly(producers, log);
      if (hasSkipped) corrupt.add(segment);
      position = next;
    }
  }
  return corrupt;
}

/** The part of a segment that is replayed: from offset `from` to the file position `end`. */
interface ReplayedRange {
  readonly segment: LogSegment;
  readonly from: Offset;
  readonly end: number;
  /** The end offset of a closed segment whose batches must be verified. */
  readonly closedAt: Offset | undefined;
}

/**
 * Reads one step's batches of producers. Leaves out the corrupt batches of a closed segment, which stay in the log until they
 * are repaired. Their headers could invent a producer, or a transaction that never ends.
 */
function* readBatches(
  range: ReplayedRange,
  start: number,
): ReadSteps<{ readonly batches: readonly LoggedBatch[]; readonly next: number; readonly hasSkipped: boolean }> {
  const { segment, from, closedAt } = range;
  const { scanned, next, isBroken } = yield* scanStep(range, start);
  const needsBytes = scanned.some(({ header }) => closedAt !== undefined || header.isControl);
  const bytes = yield* readBytes(segment.file, start, needsBytes ? next - start : 0);
  const bytesOf = ({ header, position }: ScannedBatch): Buffer =>
    bytes.subarray(position - start, position - start + header.sizeInBytes);
  const isIntact = (batch: ScannedBatch): boolean =>
    closedAt === undefined ||
    (batch.header.baseOffset >= segment.baseOffset && batch.header.nextOffset <= closedAt && verifyCrc(bytesOf(batch)));
  const intact = scanned.filter(isIntact);
  const batches = intact
    // Without a snapshot, the replay begins at the log start offset, which DeleteRecords can move into a batch.
    .filter(({ header }) => header.lastOffset >= from)
    .map((batch) => loggedBatch(batch.header, () => bytesOf(batch)));
  return { batches, next: isBroken ? range.end : next, hasSkipped: isBroken || intact.length < scanned.length };
}

/** An invalid header ends the scan of its segment. It must not prevent the rest of the log from loading. */
function* scanStep(
  { segment, end }: ReplayedRange,
  start: number,
): ReadSteps<{ readonly scanned: readonly ScannedBatch[]; readonly next: number; readonly isBroken: boolean }> {
  const scanned: ScannedBatch[] = [];
  let next = start;
  try {
    yield* scanHeaders(segment.file, start, end, (batch) => {
      if (batch.header.producerId !== NO_PRODUCER_ID) scanned.push(batch);
      next += batch.header.sizeInBytes;
      return next - start >= STEP_BYTES;
    });
    return { scanned, next, isBroken: false };
  } catch (error) {
    if (!(error instanceof MalformedInput)) throw error;
    return { scanned, next, isBroken: true };
  }
}
