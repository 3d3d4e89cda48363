import type { TopicPartition } from '@milena/model';
import { batchesOf, decodeRecords, readTransactionMarker } from '@milena/record-batch';
import type { KafkaClient } from '../../clients/kafka-client';
import { fetchPartition, type FetchedPartition } from '../records/fetch-partition';

/** A batch of a Fetch response, whether its transaction committed or not. */
export interface FetchedBatch {
  readonly offset: number;
  readonly producerId: number;
  readonly leaderEpoch: number;
  /** The outcome if the batch is a transaction marker. */
  readonly marker: 'commit' | 'abort' | undefined;
}

/** The result of one `read_committed` Fetch request. */
export interface FetchedTransactions {
  readonly values: readonly string[];
  /** The offsets of `values`. */
  readonly offsets: readonly number[];
  readonly batches: readonly FetchedBatch[];
  readonly leaderEpoch: number;
  readonly fetchOffset: number;
  readonly nextOffset: number;
  readonly lastStableOffset: number;
  readonly highWatermark: number;
}

/** Fetches with `read_committed`. Resolves to undefined on failure. */
export async function fetchCommitted(
  client: KafkaClient,
  partition: TopicPartition,
  fetchOffset: number,
): Promise<FetchedTransactions | undefined> {
  const found = await fetchPartition(client, partition, { fetchOffset, isolation: 'committed' });
  return found && committedRecordsOf(found, fetchOffset);
}

/** Reads a response as a client does, dropping the records of an aborted transaction from its first offset to its marker. */
export function committedRecordsOf(found: FetchedPartition, fetchOffset: number): FetchedTransactions {
  const { lastStableOffset, highWatermark, currentLeaderEpoch: leaderEpoch } = found;
  const upcoming = [...(found.abortedTransactions ?? [])].sort((left, right) => left.firstOffset - right.firstOffset);
  const aborted = new Set<number>();
  const values: string[] = [];
  const offsets: number[] = [];
  const batches: FetchedBatch[] = [];
  let nextOffset = fetchOffset;
  for (const { header, bytes } of batchesOf(found.records ?? Buffer.alloc(0))) {
    while (upcoming[0] !== undefined && upcoming[0].firstOffset <= header.lastOffset) {
      aborted.add(upcoming.shift()?.producerId ?? -1);
    }
    nextOffset = Math.max(nextOffset, header.nextOffset);
    const marker = header.isControl ? readTransactionMarker(bytes)?.outcome : undefined;
    const { baseOffset, producerId, partitionLeaderEpoch } = header;
    batches.push({ offset: baseOffset, producerId, leaderEpoch: partitionLeaderEpoch, marker });
    if (header.isControl) {
      if (marker === 'abort') aborted.delete(header.producerId);
    } else if (!aborted.has(header.producerId)) {
      for (const { offset, value } of decodeRecords(bytes)) {
        if (offset < fetchOffset) continue;
        values.push(String(value));
        offsets.push(offset);
      }
    }
  }
  return { values, offsets, batches, leaderEpoch, fetchOffset, nextOffset, lastStableOffset, highWatermark };
}
