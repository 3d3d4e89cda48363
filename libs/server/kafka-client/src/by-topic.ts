/** Groups items by topic, as requests list partitions. Topics are in the order of their first items. */
export function byTopic<Item extends { readonly topic: string }, Entry>(
  items: Iterable<Item>,
  entryOf: (item: Item) => Entry,
): { readonly name: string; readonly partitions: Entry[] }[] {
  const topics = new Map<string, { readonly name: string; readonly partitions: Entry[] }>();
  for (const item of items) {
    const topic = topics.get(item.topic) ?? { name: item.topic, partitions: [] };
    topic.partitions.push(entryOf(item));
    topics.set(item.topic, topic);
  }
  return [...topics.values()];
}
