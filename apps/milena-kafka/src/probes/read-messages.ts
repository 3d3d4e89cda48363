import { fetch } from '@milena/kafka-protocol';
import type { TopicPartition } from '@milena/model';
import type { Compressor } from '@milena/platform';
import {
  BATCH_HEADER_BYTES,
  batchesOf,
  decodeRecords,
  replaceRecords,
  STORED_RECORDS_BYTES_MAX,
  type BatchView,
} from '@milena/record-batch';
import type { Message } from '../api/kafka';
import type { Cluster } from '../cluster/cluster';
import { sendDirectRequest, requireSuccess } from './send-direct-request';
import { offsetAt } from './offsets';
import { noSuchTopic, partitionsOf } from './partitions';

const FETCH = { maxWaitMs: 0, minBytes: 0, isolationLevel: 1 } as const;
const PAGE_BYTES = 2 ** 20;

/** A reader's state: the next offset of each partition, and the remaining time to wait. */
interface Reading {
  readonly next: readonly number[];
  readonly leftMs: number;
}

/** Yields the batches that a `read_committed` consumer would receive from a partition, starting at offset `from`. */
export async function* committedBatches(cluster: Cluster, at: TopicPartition, from: number): AsyncGenerator<BatchView> {
  const end = await offsetAt(cluster, at, 'end');
  for (let next = Math.max(from, await offsetAt(cluster, at, 'start')); next < end;) {
    const topics = [
      { topic: at.topic, partitions: [{ partition: at.partition, fetchOffset: next, partitionMaxBytes: PAGE_BYTES }] },
    ];
    const { responses } = await sendDirectRequest(cluster.leaderOf(at), fetch, { ...FETCH, topics });
    const { records, abortedTransactions } = requireSuccess(`read ${at.topic}`, responses[0]?.partitions[0]);
    if (records === null || records.length === 0) return;
    const aborted = [...(abortedTransactions ?? [])];
    for (const batch of batchesOf(records)) {
      const { producerId, lastOffset, isControl, isTransactional, nextOffset } = batch.header;
      const abort = aborted.findIndex((each) => each.producerId === producerId && each.firstOffset <= lastOffset);
      if (isControl && abort >= 0) aborted.splice(abort, 1);
      if (!isControl && !(isTransactional && abort >= 0)) yield batch;
      next = nextOffset;
    }
  }
}

async function recordsOf({ header: { compression }, bytes }: BatchView, compressor: Compressor) {
  if (compression === 'none') return decodeRecords(bytes);
  const records = await compressor.decompress(
    compression,
    bytes.subarray(BATCH_HEADER_BYTES),
    STORED_RECORDS_BYTES_MAX,
  );
  if (typeof records === 'string') throw new Error(`cannot decompress a ${compression} batch: ${records}`);
  return decodeRecords(replaceRecords(bytes, 'none', records));
}

async function readPage(cluster: Cluster, topic: string, next: Reading['next']) {
  const { compressor } = cluster.anyServer.context.platform;
  const messages: Message<Buffer>[] = [];
  let bytes = 0;
  for (const at of partitionsOf(cluster, topic)) {
    const from = Math.max(next[at.partition] ?? 0, await offsetAt(cluster, at, 'start'));
    for await (const batch of committedBatches(cluster, at, from)) {
      for (const record of await recordsOf(batch, compressor)) {
        const headers = Object.fromEntries(record.headers.map(({ key, value }) => [key, value]));
        if (record.offset >= from) messages.push({ partition: at.partition, ...record, headers });
      }
      bytes += batch.bytes.length;
      if (bytes >= PAGE_BYTES && messages.length > 0) return { messages, hasMore: true, missing: undefined };
    }
  }
  const missing = partitionsOf(cluster, topic).length === 0 ? noSuchTopic(cluster, topic) : undefined;
  return { messages, hasMore: false, missing };
}

/** Returns the next page of new messages, waiting for at least one. The page is empty if the timeout expires. */
export async function readMessages(cluster: Cluster, topic: string, { next, leftMs }: Reading) {
  const endMs = cluster.trueTime.monotonicMs() + leftMs;
  // Errors during a leader change are retried, and thrown only when the timeout expires.
  const look = () => cluster.exclusively(() => readPage(cluster, topic, next)).catch((error: Error) => error);
  const page = await cluster.activity.watch(look, (seen) => 'messages' in seen && seen.messages.length > 0, leftMs);
  if (!('messages' in page)) throw page;
  return { ...page, leftMs: endMs - cluster.trueTime.monotonicMs() };
}
