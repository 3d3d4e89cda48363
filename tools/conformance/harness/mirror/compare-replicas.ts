// Compares the segment files of a mirror with those of Apache Kafka. It shares no code with `milena mirror verify`.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { batchesIn, type StoredBatch } from '../bit-rot/segment-bytes.ts';
import { partitionsOf } from '../clients/kcat.ts';
import { expect, until, withDetails } from '../process.ts';
import type { LinkedClusters } from './linked-clusters.ts';
import type { SourceKafka } from './source-kafka.ts';

const WITHIN_MS = 60_000;

/** The directory of a partition on its leader at the source. */
export async function sourceDirectory(source: SourceKafka, topic: string, partition: number) {
  const { partitions } = (await source.admin.fetchTopicMetadata({ topics: [topic] })).topics[0]!;
  const { leader } = partitions.find(({ partitionId }) => partitionId === partition)!;
  return join(source.nodes[leader - 1]!.data, `${topic}-${partition}`);
}

/**
 * Compares every replica of a mirror topic with the source's leader, from the source's log start offset. Returns the
 * number of identical batches, and throws at the first difference.
 */
export async function compareReplicas(
  { source, cluster }: LinkedClusters,
  topic: string,
  { isCompacted = false } = {},
) {
  const partitions = await partitionsOf(cluster.bootstrap, topic);
  const compare = isCompacted ? compareCompacted : compareAll;
  let identical = 0;
  for (const { partition, low } of await source.admin.fetchTopicOffsets(topic)) {
    const read = (directory: string) => batchesIn(directory).filter(({ nextOffset }) => nextOffset > Number(low));
    const originals = read(await sourceDirectory(source, topic, partition));
    for (const { id } of partitions.find((each) => each.partition === partition)!.replicas) {
      const replica = join(cluster.data, `broker-${id}`, `${topic}-${partition}`);
      // A broker creates the directory of a replica for its first batch.
      identical += compare(replica, originals, existsSync(replica) ? read(replica) : []);
    }
  }
  return identical;
}

/** Repeats `compareReplicas` until the followers have caught up. The log cleaner may also replace a file in between. */
export function untilIdentical(clusters: LinkedClusters, topic: string, options?: { isCompacted?: boolean }) {
  let difference = '';
  const compare = () =>
    compareReplicas(clusters, topic, options).catch((error: Error) => void (difference = error.message));
  return until(`identical replicas of ${topic}`, WITHIN_MS, compare).catch((error: Error) => {
    throw withDetails(error, difference);
  });
}

function compareAll(replica: string, originals: readonly StoredBatch[], copies: readonly StoredBatch[]) {
  for (const [at, { baseOffset, bytes }] of originals.entries())
    expect(copies[at]?.bytes.equals(bytes), `${replica} differs at offset ${baseOffset}`);
  expect(copies.length === originals.length, `${replica} differs at offset ${copies[originals.length]?.baseOffset}`);
  return copies.length;
}

/**
 * The source's replicas are cleaned independently, and the mirror may have fetched from any of them at any time. So a
 * batch of a closed segment may be missing on either side, or have fewer records, or have a delete horizon.
 */
function compareCompacted(replica: string, originals: readonly StoredBatch[], copies: readonly StoredBatch[]) {
  const byOffset = new Map(copies.map(({ baseOffset, bytes }) => [baseOffset, bytes]));
  // The offsets, leader epoch, producer id, producer epoch and sequence, which the cleaner retains.
  const identity = (bytes: Buffer) =>
    Buffer.concat([bytes.subarray(12, 17), bytes.subarray(23, 27), bytes.subarray(43, 57)]);
  // The attributes and the record count.
  const cleaning = (bytes: Buffer) => `${bytes.readInt16BE(21)} ${bytes.readInt32BE(57)}`;
  const hasDeleteHorizon = (bytes: Buffer) => (bytes.readInt16BE(21) & 0x40) !== 0;
  let identical = 0;
  for (const { baseOffset, bytes, isClosed } of originals) {
    const copy = byOffset.get(baseOffset);
    const message = `${replica} differs at offset ${baseOffset}`;
    if (copy?.equals(bytes)) identical += 1;
    else if (copy === undefined) expect(isClosed, message);
    else {
      const isCleaned = cleaning(copy) !== cleaning(bytes) || hasDeleteHorizon(bytes);
      expect(isCleaned && identity(copy).equals(identity(bytes)), message);
    }
  }
  expect(copies.at(-1)?.nextOffset === originals.at(-1)?.nextOffset, `${replica} ends at another offset`);
  return identical;
}
