import type { TopicPartition } from '@milena/model';

/** A member of a group, and the topics that it subscribes to. */
export interface Subscriber {
  readonly memberId: string;
  readonly topics: readonly string[];
}

/** Kafka's `roundrobin` assignor: gives each partition to the next member that subscribes to its topic. */
export function assignRoundRobin(
  subscribers: readonly Subscriber[],
  partitionCounts: ReadonlyMap<string, number>,
): { readonly memberId: string; readonly partitions: readonly TopicPartition[] }[] {
  const members = subscribers
    .map((subscriber) => ({ ...subscriber, partitions: [] as TopicPartition[] }))
    .sort((left, right) => (left.memberId < right.memberId ? -1 : 1));
  let turn = 0;
  for (const topic of [...partitionCounts.keys()].sort()) {
    const eligible = members.filter(({ topics }) => topics.includes(topic));
    for (let partition = 0; partition < (partitionCounts.get(topic) ?? 0); partition += 1)
      eligible[turn++ % eligible.length]?.partitions.push({ topic, partition });
  }
  return members.map(({ memberId, partitions }) => ({ memberId, partitions }));
}
