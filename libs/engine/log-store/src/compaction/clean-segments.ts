import { invariant, offset } from '@milena/model';
import { emptyBatch, replaceRecords, retainRecords, BATCH_HEADER_BYTES } from '@milena/record-batch';
import { INT32_MAX, type LogSegment } from '../segments/log-segment';
import type { BatchFilter, FilteredBatch } from './batch-filter';
import { CleanedSegment } from './cleaned-segment';
import type { CompactionRun, StoredBatch } from './compaction-run';

const OFFSET_MAX = offset(Number.MAX_SAFE_INTEGER);
/**
 * Maximum growth of a record when a delete horizon is set: its timestamp delta grows from 1 to 10 bytes, and its length
 * field by 1.
 */
const HORIZON_BYTES_MAX = 10;

/**
 * Writes the retained records of adjacent segments into one cleaned segment, which the caller swaps in or abandons.
 * Rejects like `CompactionRun.visitBatches`, after deleting the cleaned segment's files.
 */
export async function cleanSegments(
  run: CompactionRun,
  segments: readonly LogSegment[],
  filter: BatchFilter,
): Promise<CleanedSegment> {
  const { disk } = run.log.options;
  const [first] = segments;
  invariant(first !== undefined, 'a segment group must contain at least one segment');
  const cleaned = new CleanedSegment(disk, first, run.log.config.indexIntervalBytes);
  let bytesLeft = segments.reduce((sum, { size }) => sum + size, 0);
  try {
    for (const segment of segments) {
      await run.visitBatches(segment, segment.baseOffset, (batch) => {
        const { header, records } = batch;
        bytesLeft -= header.sizeInBytes;
        const filtered = filter.filter(header, records, bytesLeft === 0);
        const bytesAvailable = INT32_MAX - cleaned.size - bytesLeft;
        const rewritten = rewrite(run, batch, filtered, bytesAvailable);
        if (rewritten === undefined) return true;
        if (!(rewritten instanceof Promise)) return append(rewritten);
        return rewritten.then((bytes) => {
          run.check(segments);
          return append(bytes);
        });
      });
    }
    run.check(segments);
    // Transactions aborted below `filter.end` have no records left, so their index entries are dropped.
    for (const segment of segments) {
      const ended = await run.read([segment], segment.transactionIndex.find(filter.end, OFFSET_MAX));
      cleaned.retainAborted(ended.transactions);
    }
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

/** Returns the bytes of a filtered batch, or undefined if the batch is deleted. */
function rewrite(
  run: CompactionRun,
  { header, bytes, records }: StoredBatch,
  filtered: FilteredBatch,
  bytesAvailable: number,
): Buffer | Promise<Buffer> | undefined {
  if (filtered.kind === 'gone') return undefined;
  if (filtered.kind === 'whole') return bytes;
  if (filtered.kind === 'empty') return emptyBatch(bytes, header);
  const { retained, deleteHorizon } = filtered;
  // Segment positions are int32. If the delete horizon could overflow them, a later compaction sets it instead.
  const isTight = header.sizeInBytes + retained.places.length * HORIZON_BYTES_MAX > bytesAvailable;
  const rewritten = retainRecords(bytes, header, records, retained, isTight ? undefined : deleteHorizon);
  const { compression } = header;
  if (compression === 'none') return rewritten;
  return run.request.compressor
    .compress(compression, rewritten.subarray(BATCH_HEADER_BYTES))
    .then((compressed) => replaceRecords(rewritten, compression, compressed));
}
