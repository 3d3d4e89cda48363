import { MalformedInput } from '@milena/bytes';
import { maxOffset, NO_PRODUCER_ID, type Offset } from '@milena/model';
import { verifyCrc } from '@milena/record-batch';
import type { ProducerState } from '@milena/replication';
import { localLogStartOffset } from './log-start';
import type { LogState } from './log-state';
import { loggedBatch, updateProducerState } from './logged-batch';
import type { ScannedBatch } from './segments/batch-scan';
import { FileWindow } from './segments/file-window';
import type { LogSegment } from './segments/log-segment';
import type { ProducerSnapshots } from './checkpoints/producer-snapshots';
import type { SegmentList } from './segments/segment-list';

/** The inputs of a producer state rebuild, and the state to fill. */
export interface ProducerRebuild {
  readonly producers: ProducerState;
  readonly snapshots: ProducerSnapshots;
  readonly segments: SegmentList;
  /** The local log start offset. */
  readonly localStart: Offset;
  /** Segments whose transaction index must be rebuilt, in ascending order. */
  readonly unindexed?: readonly LogSegment[];
}

/**
 * Rebuilds the producer state from the newest valid snapshot and all batches after it. Returns the segments in which it
 * skipped corrupt batches: the state may be wrong until they are repaired.
 */
export function rebuildProducers(rebuild: ProducerRebuild): ReadonlySet<LogSegment> {
  const { producers, snapshots, segments, localStart, unindexed = [] } = rebuild;
  const snapshot = snapshots.loadNewest(localStart, unindexed[0]?.baseOffset);
  producers.restore(snapshot.entries);
  for (const segment of unindexed) segment.transactionIndex.clear();
  const corrupt = new Set<LogSegment>();
  for (const segment of segments.from(snapshot.offset)) {
    const onSkipped = (): void => void corrupt.add(segment);
    const indexed = unindexed.includes(segment) ? segment : undefined;
    const batches = untilCorrupt(() => segment.headersFrom(maxOffset(snapshot.offset, segment.baseOffset)), onSkipped);
    // Recovery has just verified the segments that it left unindexed.
    for (const batch of indexed === undefined ? skipCorrupt(segments, segment, batches, onSkipped) : batches) {
      // Without a snapshot, the replay begins at the log start offset, which DeleteRecords can move into a batch.
      if (batch.header.lastOffset < snapshot.offset) continue;
      updateProducerState(
        producers,
        loggedBatch(batch.header, () => segment.bytesOf(batch)),
        indexed,
      );
    }
  }
  return corrupt;
}

/** Rebuilds the producer state of an open log that has a segment. */
export function rebuildProducersOf(log: LogState): void {
  const { producers, snapshots, segments } = log;
  rebuildProducers({ producers, snapshots, segments, localStart: localLogStartOffset(log) });
}

/**
 * Yields the results of `scan` until it meets a corrupt batch. Corruption in one segment must not prevent the rest of
 * the log from loading.
 */
function* untilCorrupt<T>(scan: () => Iterable<T>, onSkipped: () => void): Generator<T, void, undefined> {
  try {
    for (const result of scan()) yield result;
  } catch (error) {
    if (!(error instanceof MalformedInput)) throw error;
    onSkipped();
  }
}

/**
 * Leaves out the corrupt batches of a closed segment, which stay in the log until they are repaired. Their headers could
 * invent a producer, or a transaction that never ends.
 */
function* skipCorrupt(
  segments: SegmentList,
  segment: LogSegment,
  batches: Iterable<ScannedBatch>,
  onSkipped: () => void,
): Generator<ScannedBatch, void, undefined> {
  if (!segments.isClosed(segment)) return yield* batches;
  const end = segments.endOf(segments.all.indexOf(segment), segments.active.baseOffset);
  const window = new FileWindow(segment.file, segment.size);
  for (const batch of batches) {
    const { producerId, baseOffset, nextOffset, sizeInBytes } = batch.header;
    if (producerId === NO_PRODUCER_ID) continue;
    const isInSegment = baseOffset >= segment.baseOffset && nextOffset <= end;
    if (isInSegment && verifyCrc(window.bytes(batch.position, sizeInBytes))) yield batch;
    else onSkipped();
  }
}
