import { freeBuffer, LARGE_BYTES, MalformedInput } from '@milena/bytes';
import { maxOffset, type Offset } from '@milena/model';
import { batchesOf, verifyCrc, type BatchHeader, type BatchView } from '@milena/record-batch';
import type { LogState } from '../state/log-state';
import { readCopy, type RangeCopy } from './read-copy';
import { hasExpectedEpoch, SegmentReader } from './segment-reader';

/** Requests the first batches in [from, upTo) from another replica. Resolves to undefined on any failure. */
export type CopySource = (from: Offset, upTo: Offset) => Promise<RangeCopy | undefined>;

/** The segment of `reader` as a source for its own repair: it has the batches of which only the leader epoch is corrupt. */
export function ownCopy({ log, segment }: SegmentReader): CopySource {
  return (from, upTo) => readCopy(SegmentReader.correctingEpochs(log, segment), from, upTo);
}

/** Offsets to fetch from other replicas, and the condition under which their batches may be used. */
export interface WantedCopy {
  readonly from: Offset;
  readonly upTo: Offset;
  /** Decides on one response. `done` is the offset and the number of bytes that earlier responses reached. */
  accepts(
    batches: readonly BatchView[],
    copy: RangeCopy,
    done: { readonly offset: Offset; readonly bytes: number },
  ): boolean | Promise<boolean>;
}

/** Whether a batch has a record for each of its offsets, so that compaction has removed nothing from it. */
export function hasAllRecords({ recordCount, lastOffsetDelta }: BatchHeader): boolean {
  return recordCount === lastOffsetDelta + 1;
}

/**
 * Fetches a range piece by piece, each from the first source that has it, and passes the batches to `take`, which must not
 * keep one above `LARGE_BYTES`. Every batch has a valid CRC and the leader epoch that this log expects. Offsets below the log start offset are left out. Resolves
 * to the number of bytes, or to undefined if no source has some piece.
 */
export async function fetchCopy(
  log: LogState,
  sources: readonly CopySource[],
  wanted: WantedCopy,
  take?: (batches: readonly BatchView[]) => void | Promise<void>,
): Promise<number | undefined> {
  const done = { offset: maxOffset(wanted.from, log.logStartOffset), bytes: 0 };
  const tryFetch = async (source: CopySource): Promise<boolean> => {
    const copy = await source(done.offset, wanted.upTo);
    if (copy === undefined || copy.nextOffset <= done.offset || copy.nextOffset > wanted.upTo) return false;
    const batches = validBatches(log, copy, done.bytes === 0 ? wanted.from : done.offset);
    if (batches === undefined || !(await wanted.accepts(batches, copy, done))) return false;
    await take?.(batches);
    done.offset = copy.nextOffset;
    done.bytes += copy.records.length;
    if (batches.length === 1 && copy.records.length > LARGE_BYTES) freeBuffer(copy.records);
    return true;
  };
  while (done.offset < wanted.upTo) {
    let isFetched = false;
    for (const source of sources) isFetched ||= await tryFetch(source);
    if (!isFetched) return undefined;
  }
  return done.bytes;
}

function validBatches(log: LogState, copy: RangeCopy, from: Offset): readonly BatchView[] | undefined {
  try {
    const batches = [...batchesOf(copy.records)];
    let next = from;
    for (const { header, bytes } of batches) {
      if (header.baseOffset < next || !hasExpectedEpoch(log, header) || !verifyCrc(bytes)) return undefined;
      next = header.nextOffset;
    }
    return next <= copy.nextOffset ? batches : undefined;
  } catch (error) {
    if (error instanceof MalformedInput) return undefined;
    throw error;
  }
}
