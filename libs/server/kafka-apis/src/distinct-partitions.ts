/**
 * Groups the partitions of a request by topic and removes duplicates, so that repeating a partition cannot inflate the
 * response.
 */
export function distinctPartitions<Topic extends string>(
  named: readonly { readonly topic: Topic; readonly partitions: readonly number[] }[],
): ReadonlyMap<Topic, ReadonlySet<number>> {
  const topics = new Map<Topic, Set<number>>();
  for (const { topic, partitions } of named) {
    const known = topics.get(topic) ?? new Set<number>();
    topics.set(topic, known);
    for (const partition of partitions) known.add(partition);
  }
  return topics;
}
