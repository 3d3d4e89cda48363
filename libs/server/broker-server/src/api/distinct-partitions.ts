/**
 * Topics with the partitions that a request names of them, each once however often it is named, so that an answer is never
 * longer than what there is to say.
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
