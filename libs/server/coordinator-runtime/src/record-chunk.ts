import { MalformedInput } from '@milena/bytes';
import type { LogEntry } from '@milena/coordinator';
import type { AbortedTransaction, PartitionLog } from '@milena/log-store';
import { failure, NO_PRODUCER_ID, success, type Offset, type Result } from '@milena/model';
import {
  batchesOf,
  CompressedBatch,
  decodeRecords,
  readTransactionMarker,
  type BatchHeader,
  type BatchView,
} from '@milena/record-batch';
import { onDisk } from '@milena/replica-manager';

/** Bytes read from the log at a time. */
const CHUNK_BYTES = 256 * 1024;

/** Records of some whole batches, in order. */
export interface RecordChunk {
  readonly entries: readonly LogEntry[];
  /** Where to go on; where the chunk was to begin when there was nothing. */
  readonly nextOffset: Offset;
}

/** What to read of a log: up to an offset that is the end of a batch. */
export interface ChunkRange {
  readonly from: Offset;
  readonly upTo: Offset;
  /** Leaves out what was aborted, and takes the rest for committed; only for a range below the last stable offset. */
  readonly isStable?: boolean;
}

/**
 * Reads the next records of a log. Records without a key mean nothing here. Failures: KAFKA_STORAGE_ERROR, CORRUPT_MESSAGE,
 * UNSUPPORTED_COMPRESSION_TYPE.
 */
export function readRecordChunk(log: PartitionLog, range: ChunkRange): Result<RecordChunk> {
  const { upTo, isStable = false } = range;
  const from = range.from < log.logStartOffset ? log.logStartOffset : range.from;
  return onDisk(() => {
    const read = log.read({ from, upTo, maxBytes: CHUNK_BYTES, minOneBatch: true });
    if (!read.ok) return read;
    const { records, nextOffset } = read.value;
    const aborted = isStable ? log.abortedTransactions(from, nextOffset) : [];
    const entries: LogEntry[] = [];
    for (const batch of batchesOf(records)) {
      if (isStable && (batch.header.isControl || isAborted(batch.header, aborted))) continue;
      const decoded = entriesOf(batch, { from, isStable });
      if (!decoded.ok) return decoded;
      entries.push(...decoded.value);
    }
    return success({ entries, nextOffset });
  });
}

/** Whether a batch belongs to one of these transactions. */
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
