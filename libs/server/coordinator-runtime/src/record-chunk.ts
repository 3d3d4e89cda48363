import { MalformedInput } from '@milena/bytes';
import { fetchResult, type AbortedTransaction, type PartitionLog } from '@milena/log-store';
import { failure, NO_PRODUCER_ID, success, type LogEntry, type Offset, type Result } from '@milena/model';
import {
  batchesOf,
  CompressedBatch,
  decodeRecords,
  readTransactionMarker,
  type BatchHeader,
  type BatchView,
} from '@milena/record-batch';

/** Bytes read from the log at a time. */
const CHUNK_BYTES = 256 * 1024;

/** The records and markers of some complete batches, in order. */
export interface RecordChunk {
  readonly entries: readonly LogEntry[];
  /** The offset to read next; the start offset if nothing was read. */
  readonly nextOffset: Offset;
}

/** A range of a log to read. `upTo` must be a batch boundary. */
export interface ChunkRange {
  readonly from: Offset;
  readonly upTo: Offset;
  /**
   * Skips markers and aborted records, and treats the rest as committed. Only for ranges below the last stable offset.
   */
  readonly isStable?: boolean;
}

/**
 * Reads the next chunk of a log, skipping records without a key. The log may change meanwhile; see `watchLog`. Errors:
 * KAFKA_STORAGE_ERROR, CORRUPT_MESSAGE, UNSUPPORTED_COMPRESSION_TYPE.
 */
export async function readRecordChunk(log: PartitionLog, range: ChunkRange): Promise<Result<RecordChunk>> {
  const { upTo, isStable = false } = range;
  const from = range.from < log.logStartOffset ? log.logStartOffset : range.from;
  const attempt = log.fetch({ from, upTo, maxBytes: CHUNK_BYTES, minOneBatch: true, listsAborted: isStable });
  const read = attempt.kind === 'ready' || attempt.kind === 'failed' ? fetchResult(attempt) : await attempt.run();
  if (!read.ok) return read;
  const { records, nextOffset, abortedTransactions: aborted = [] } = read.value;
  const entries: LogEntry[] = [];
  for (const batch of batchesOf(records)) {
    if (isStable && (batch.header.isControl || isAborted(batch.header, aborted))) continue;
    const decoded = entriesOf(batch, { from, isStable });
    if (!decoded.ok) return decoded;
    // A batch can have more records than a call can take as arguments.
    for (const entry of decoded.value) entries.push(entry);
  }
  return success({ entries, nextOffset });
}

/** Whether a batch belongs to one of the aborted transactions. */
export function isAborted(
  { producerId, isTransactional, baseOffset }: BatchHeader,
  aborted: readonly AbortedTransaction[],
) {
  const isWithin = (each: AbortedTransaction): boolean =>
    each.firstOffset <= baseOffset && baseOffset < each.lastOffset;
  return isTransactional && aborted.some((each) => each.producerId === producerId && isWithin(each));
}

function entriesOf({ bytes, header }: BatchView, { from, isStable }: { from: Offset; isStable: boolean }) {
  const { producerId, producerEpoch, isControl, isTransactional } = header;
  try {
    if (isControl) {
      const marker = producerId === NO_PRODUCER_ID ? undefined : readTransactionMarker(bytes);
      const end = { type: 'TransactionEnd', producerId, producerEpoch } as const;
      return success<readonly LogEntry[]>(marker === undefined ? [] : [{ ...end, ...marker }]);
    }
    const transaction = isTransactional && !isStable ? { transaction: { producerId, producerEpoch } } : {};
    const entries = decodeRecords(bytes).flatMap(({ offset, key, value }): readonly LogEntry[] =>
      offset >= from && key !== null ? [{ key, value, ...transaction }] : [],
    );
    return success(entries);
  } catch (error) {
    if (error instanceof CompressedBatch) return failure('UNSUPPORTED_COMPRESSION_TYPE', error.message);
    if (error instanceof MalformedInput) return failure('CORRUPT_MESSAGE', error.message);
    throw error;
  }
}
