import { LOG_ENDS } from '@milena/kafka-client';
import { listOffsets, metadata } from '@milena/kafka-protocol';
import type { ClusterClient } from './cluster-client';

const CONSUMER = -1;
const READ_UNCOMMITTED = 0;

/** Offsets by topic and partition. Unknown topics and partitions without an available leader are omitted. */
export type PartitionEnds = ReadonlyMap<string, ReadonlyMap<number, number>>;

/**
 * Gets from the partition leaders the log end offsets of these topics, or the offsets for `timestamp` (-1 if all
 * records are older).
 */
export async function partitionEnds(
  cluster: ClusterClient,
  names: readonly string[],
  timestamp: number = LOG_ENDS.end,
): Promise<PartitionEnds> {
  const ends = new Map<string, Map<number, number>>();
  if (names.length === 0) return ends;
  const body = { topics: names.map((name) => ({ name })), allowAutoTopicCreation: false };
  const { topics } = await cluster.any.request(metadata, body);
  const leaders = new Set(topics.flatMap(({ partitions }) => partitions.map(({ leaderId }) => leaderId)));
  const wantedOf = (leader: number) =>
    topics.flatMap(({ name, partitions }) => {
      const led = partitions.filter(({ leaderId }) => leaderId === leader);
      const wanted = led.map(({ partitionIndex }) => ({ partitionIndex, timestamp }));
      return name === null || led.length === 0 ? [] : [{ name, partitions: wanted }];
    });
  const send = async (leader: number) => {
    const client = await cluster.broker(leader);
    const request = { replicaId: CONSUMER, isolationLevel: READ_UNCOMMITTED, topics: wantedOf(leader) };
    for (const { name, partitions } of (await client.request(listOffsets, request)).topics) {
      const known = ends.get(name) ?? new Map<number, number>();
      ends.set(name, known);
      for (const { partitionIndex, errorCode, offset } of partitions) {
        if (errorCode === 0) known.set(partitionIndex, offset);
      }
    }
  };
  await Promise.all([...leaders].filter((leader) => leader >= 0).map(send));
  return ends;
}
