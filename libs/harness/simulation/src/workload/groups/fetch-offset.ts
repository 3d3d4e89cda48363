import { offsetFetch } from '@milena/kafka-protocol';
import type { TopicPartition } from '@milena/model';
import type { CoordinatorLookup } from '../../clients/coordinator-lookup';
import type { KafkaClient } from '../../clients/kafka-client';

/** A group and the partition whose committed offset is fetched. */
export interface GroupAndPartition {
  readonly group: string;
  readonly partition: TopicPartition;
}

/**
 * Sends OffsetFetch. Resolves to the offset (-1 for none) and the broker that responded, or to undefined on failure.
 */
export async function fetchOffset(
  client: KafkaClient,
  lookup: CoordinatorLookup,
  { group, partition }: GroupAndPartition,
): Promise<{ readonly offset: number; readonly nodeId: number } | undefined> {
  const coordinator = await lookup.find();
  if (coordinator === undefined) return undefined;
  const response = await client.call(coordinator.endpoint, offsetFetch, 7, {
    groupId: group,
    topics: [{ name: partition.topic, partitionIndexes: [partition.partition] }],
    requireStable: false,
  });
  const found = response?.errorCode === 0 ? response.topics[0]?.partitions[0] : undefined;
  if (found?.errorCode === 0) return { offset: Number(found.committedOffset), nodeId: coordinator.nodeId };
  lookup.forget();
  return undefined;
}

/** Fetches a group's committed offset, retrying until that succeeds. */
export async function fetchOffsetWithRetries(...where: Parameters<typeof fetchOffset>): Promise<number> {
  for (;;) {
    const found = await fetchOffset(...where);
    if (found !== undefined) return found.offset;
    await where[0].pause(50);
  }
}
