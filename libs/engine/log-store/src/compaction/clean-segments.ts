import { invariant } from '@milena/model';
import { emptyBatch, replaceRecords, retainRecords, BATCH_HEADER_BYTES } from '@milena/record-batch';
import type { LogSegment } from '../segments/log-segment';
import type { BatchFilter, FilteredBatch } from './batch-filter';
import { CleanedSegment } from './cleaned-segment';
import type { CompactionRun, StoredBatch } from './compaction-run';

const INT32_MAX = 0x7fffffff;
/** By how much a delete horizon may lengthen a record: its timestamp delta, from one byte to eight, and its length. */
const HORIZON_BYTES_MAX = 8;

/**
 * Writes what stays of neighbouring segments into one. The caller swaps it in or abandons it. Throws MalformedInput,
 * DiskError and CompactionInterrupted, after which nothing is left of it.
 */
export async function cleanSegments(
  run: CompactionRun,
  segments: readonly LogSegment[],
  filter: BatchFilter,
): Promise<CleanedSegment> {
  const { disk } = run.log.options;
  const [first] = segments;
  invariant(first !== undefined, 'a group has a segment');
  const cleaned = new CleanedSegment(disk, first, run.log.config.indexIntervalBytes);
  let bytesLeft = segments.reduce((sum, { size }) => sum + size, 0);
  try {
    for (const segment of segments) {
      await run.visitBatches(segment, segment.baseOffset, (batch) => {
        const { header, records } = batch;
        bytesLeft -= header.sizeInBytes;
        const filtered = filter.filter(header, records, bytesLeft === 0);
        const roomLeft = INT32_MAX - cleaned.size - bytesLeft;
        const rewritten = rewrite(run, batch, filtered, roomLeft);
        if (rewritten === undefined) return true;
        if (!(rewritten instanceof Promise)) return append(rewritten);
        return rewritten.then((bytes) => {
          run.check(segments);
          return append(bytes);
        });
      });
    }
    run.check(segments);
    // Of transactions that were aborted before, no record is left.
    for (const { transactionIndex } of segments) cleaned.keepAborted(transactionIndex.endedFrom(filter.end));
    await cleaned.finish((segments.at(-1) ?? first).lastModifiedMs);
    run.check(segments);
    return cleaned;
  } catch (error) {
    await cleaned.abandon();
    throw error;
  }

  function append(batch: Buffer): boolean {
    cleaned.append(batch);
    run.bytesWritten += batch.length;
    return true;
  }
}

/** The bytes of a batch after it was filtered; undefined when there are none. */
function rewrite(
  run: CompactionRun,
  { header, bytes, records }: StoredBatch,
  filtered: FilteredBatch,
  roomLeft: number,
): Buffer | Promise<Buffer> | undefined {
  if (filtered.kind === 'gone') return undefined;
  if (filtered.kind === 'whole') return bytes;
  if (filtered.kind === 'empty') return emptyBatch(bytes, header);
  const { retained, deleteHorizon } = filtered;
  // Positions in a segment are int32: where the horizon could make it too long, it waits for a later compaction.
  const isTight = header.sizeInBytes + retained.places.length * HORIZON_BYTES_MAX > roomLeft;
  const rewritten = retainRecords(bytes, header, records, retained, isTight ? undefined : deleteHorizon);
  const { compression } = header;
  if (compression === 'none') return rewritten;
  return run.request.compressor
    .compress(compression, rewritten.subarray(BATCH_HEADER_BYTES))
    .then((compressed) => replaceRecords(rewritten, compression, compressed));
}
