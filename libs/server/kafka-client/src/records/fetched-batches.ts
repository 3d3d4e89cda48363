import { MalformedInput } from '@milena/bytes';
import type { fetch, ResponseOf } from '@milena/kafka-protocol';
import { failure, success, topicPartitionName, type Result, type TopicPartition } from '@milena/model';
import {
  LOG_OVERHEAD_BYTES,
  readBatchHeader,
  readTransactionMarker,
  verifyCrc,
  type BatchView,
} from '@milena/record-batch';

/** The fields of a partition in a Fetch response that the client reads. */
export type FetchedPartition = Pick<
  ResponseOf<typeof fetch>['responses'][number]['partitions'][number],
  'errorCode' | 'highWatermark' | 'abortedTransactions' | 'records'
>;

/** The batches of one partition in a Fetch response. */
export interface FetchedBatches {
  /**
   * Complete batches with valid CRCs, as they are in the log: compressed, and including control batches. The first one
   * may begin before the fetch offset. Only a `read_committed` fetch marks the batches of aborted transactions.
   */
  readonly batches: readonly (BatchView & { readonly isAborted: boolean })[];
  /** The offset of the next fetch. */
  readonly nextOffset: number;
  /** The partition's high watermark; -1 if the broker throttled the request. */
  readonly highWatermark: number;
}

/** Splits the records of a response into batches. Fails with INVALID_RECORD if one is corrupt or has an old format. */
export function fetchedBatches(
  { records, abortedTransactions, highWatermark }: FetchedPartition,
  from: TopicPartition & { readonly offset: number },
): Result<FetchedBatches> {
  const upcoming = [...(abortedTransactions ?? [])].sort((left, right) => right.firstOffset - left.firstOffset);
  const abortingProducers = new Set<number>();
  const batches: FetchedBatches['batches'][number][] = [];
  let nextOffset = from.offset;
  try {
    for (const bytes of completeBatches(records ?? Buffer.alloc(0))) {
      const header = readBatchHeader(bytes);
      if (!verifyCrc(bytes)) throw new MalformedInput('the CRC does not match');
      for (let next = upcoming.at(-1); next && next.firstOffset <= header.lastOffset; next = upcoming.at(-1)) {
        abortingProducers.add(next.producerId);
        upcoming.pop();
      }
      const isAborted = header.isTransactional && abortingProducers.has(header.producerId);
      if (isAborted && header.isControl && readTransactionMarker(bytes)?.outcome === 'abort')
        abortingProducers.delete(header.producerId);
      batches.push({ header, bytes, isAborted: isAborted && !header.isControl });
      nextOffset = Math.max(nextOffset, header.nextOffset);
    }
  } catch (error) {
    if (!(error instanceof MalformedInput)) throw error;
    // Return the valid batches first. The next fetch then begins with the invalid one.
    if (nextOffset === from.offset) return invalidBatch(from, nextOffset, error.message);
  }
  return success({ batches, nextOffset, highWatermark });
}

/** The failure for a batch that cannot be read. */
export function invalidBatch(partition: TopicPartition, offset: number, reason: string) {
  return failure('INVALID_RECORD', `invalid batch at offset ${offset} of ${topicPartitionName(partition)}: ${reason}`);
}

/** Apache Kafka cuts the records at the size limit of the request, so the last batch may be incomplete. */
function* completeBatches(records: Buffer): Generator<Buffer, void, undefined> {
  for (let position = 0; position + LOG_OVERHEAD_BYTES <= records.length;) {
    const end = position + LOG_OVERHEAD_BYTES + records.readUInt32BE(position + LOG_OVERHEAD_BYTES - 4);
    if (end > records.length) return;
    yield records.subarray(position, end);
    position = end;
  }
}
