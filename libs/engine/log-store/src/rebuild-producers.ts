import { MalformedInput } from '@milena/bytes';
import { maxOffset, NO_PRODUCER_ID, type Offset } from '@milena/model';
import { verifyCrc, type BatchHeader } from '@milena/record-batch';
import { ProducerState, type ProducerEntry } from '@milena/replication';
import { loggedBatch, updateProducerState } from './logged-batch';
import { scanHeaders, type ScannedBatch } from './segments/batch-scan';
import { FileWindow } from './segments/file-window';
import type { LogSegment } from './segments/log-segment';
import type { LoadedProducers, ProducerSnapshots } from './checkpoints/producer-snapshots';
import type { SegmentList } from './segments/segment-list';

/** Bytes of log before a producer snapshot that are re-read to restore each producer's recent batches. */
const REFILL_BYTES_MAX = 1024 * 1024;

/** The inputs of a producer state rebuild, and the state to fill. */
export interface ProducerRebuild {
  readonly producers: ProducerState;
  readonly snapshots: ProducerSnapshots;
  readonly segments: SegmentList;
  readonly logStartOffset: Offset;
  /** Segments whose transaction index must be rebuilt, in ascending order. */
  readonly unindexed?: readonly LogSegment[];
}

/**
 * Rebuilds the producer state from the newest valid snapshot and all batches after it. A snapshot stores only one batch
 * per producer, so the other recent batches are re-read from the last MiB before it. A producer that retries across a
 * restart then still gets the original offsets. Returns the segments in which it skipped corrupt batches: the state may
 * be wrong until they are repaired.
 */
export function rebuildProducers(rebuild: ProducerRebuild): ReadonlySet<LogSegment> {
  const { producers, snapshots, segments, logStartOffset, unindexed = [] } = rebuild;
  const snapshot = snapshots.loadNewest(logStartOffset, unindexed[0]?.baseOffset);
  producers.restore(withWindows(snapshot, segments));
  for (const segment of unindexed) segment.transactionIndex.clear();
  const corrupt = new Set<LogSegment>();
  for (const segment of segments.from(snapshot.offset)) {
    const onSkipped = (): void => void corrupt.add(segment);
    const indexed = unindexed.includes(segment) ? segment : undefined;
    const batches = untilCorrupt(() => segment.headersFrom(maxOffset(snapshot.offset, segment.baseOffset)), onSkipped);
    // Recovery has just verified the segments that it left unindexed.
    for (const batch of indexed === undefined ? skipCorrupt(segments, segment, batches, onSkipped) : batches) {
      if (batch.header.baseOffset < snapshot.offset) continue;
      updateProducerState(
        producers,
        loggedBatch(batch.header, () => segment.bytesOf(batch)),
        indexed,
      );
    }
  }
  return corrupt;
}

/**
 * Yields the results of `scan` until it meets a corrupt batch. Corruption in one segment must not prevent the rest of
 * the log from loading.
 */
function* untilCorrupt<T>(scan: () => Iterable<T>, onSkipped = (): void => undefined): Generator<T, void, undefined> {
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
  onSkipped = (): void => undefined,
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

/** Returns the entries of a snapshot, with each producer's recent batches restored from the log before it. */
export function withWindows(snapshot: LoadedProducers, segments: SegmentList): readonly ProducerEntry[] {
  if (snapshot.entries.length === 0) return snapshot.entries;
  const recent = new ProducerState();
  for (const header of headersBefore(snapshot.offset, segments)) if (!header.isControl) recent.update(header);
  return snapshot.entries.map((entry) => {
    const seen = recent.entry(entry.producerId);
    const isSame = seen?.epoch === entry.epoch && seen.batches.at(-1)?.lastOffset === entry.batches.at(-1)?.lastOffset;
    return seen !== undefined && isSame ? { ...entry, batches: seen.batches } : entry;
  });
}

/** Yields the batch headers in the last REFILL_BYTES_MAX bytes before `end`, which must be a batch boundary. */
function* headersBefore(end: Offset, segments: SegmentList): Generator<BatchHeader, void, undefined> {
  const ranges: { readonly segment: LogSegment; readonly scan: () => Iterable<ScannedBatch> }[] = [];
  let left = REFILL_BYTES_MAX;
  for (const segment of segments.all.toReversed()) {
    if (segment.baseOffset >= end) continue;
    if (segment.corruptRanges.length > 0) break;
    // `find` throws at a corrupt header, which the scrubber may not have found yet. The segment is then skipped.
    const [to = 0] = untilCorrupt(() => [segment.find(end)?.position ?? segment.size]);
    const wanted = Math.max(0, to - left);
    ranges.unshift({ segment, scan: () => scanHeaders(segment.file, segment.batchStartBefore(wanted), to) });
    left -= to;
    if (left <= 0) break;
  }
  for (const { segment, scan } of ranges) {
    for (const { header } of skipCorrupt(segments, segment, untilCorrupt(scan))) yield header;
  }
}
