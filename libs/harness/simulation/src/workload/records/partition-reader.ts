import { topicPartitionName, type TopicPartition } from '@milena/model';
import { batchesOf, decodeRecords } from '@milena/record-batch';
import type { KafkaClient } from '../../clients/kafka-client';
import type { World } from '../../world';
import { fetchPartition } from './fetch-partition';

/** The result of one Fetch request. */
export interface FetchedRecords {
  readonly highWatermark: number;
  /** Record values by offset, in offset order. */
  readonly values: ReadonlyMap<number, string>;
}

/** Fetches a partition from its leader and checks P2 and P7. Resolves to undefined on failure. */
export async function fetchFrom(
  world: World,
  client: KafkaClient,
  { topic, partition }: TopicPartition,
  fetchOffset: number,
): Promise<FetchedRecords | undefined> {
  const found = await fetchPartition(client, { topic, partition }, { fetchOffset, isolation: 'uncommitted' });
  if (found === undefined) return undefined;
  const values = new Map<number, string>();
  for (const { header, bytes } of batchesOf(found.records ?? Buffer.alloc(0))) {
    if (header.partitionLeaderEpoch > found.currentLeaderEpoch) {
      const text = `a fetch in epoch ${found.currentLeaderEpoch} returned records of ${header.partitionLeaderEpoch}`;
      world.report('P7 former leader epochs are fenced', `${topicPartitionName({ topic, partition })}: ${text}`);
    }
    for (const { offset, value } of decodeRecords(bytes)) {
      if (offset >= fetchOffset) values.set(offset, value?.toString() ?? '');
      if (offset < found.highWatermark) continue;
      const at = `${topicPartitionName({ topic, partition })} at ${offset}`;
      world.report('P2 nothing read past the high watermark', `${at}, high watermark ${found.highWatermark}`);
    }
  }
  return { highWatermark: found.highWatermark, values };
}

/** Reads a partition from offset 0 to its high watermark, with retries, and returns the values by offset. */
export async function readToEnd(
  world: World,
  client: KafkaClient,
  partition: TopicPartition,
): Promise<ReadonlyMap<number, string>> {
  const values = new Map<number, string>();
  for (let next = 0; ;) {
    const fetched = await fetchFrom(world, client, partition, next);
    if (fetched === undefined) await client.refresh([partition.topic]);
    for (const [offset, value] of fetched?.values ?? []) {
      values.set(offset, value);
      next = offset + 1;
    }
    if (fetched !== undefined && next >= fetched.highWatermark) return values;
    await client.pause(10);
  }
}
