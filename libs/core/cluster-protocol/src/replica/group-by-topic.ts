import type { Uuid } from '@milena/model';

/**
 * Groups consecutive partitions of the same topic, so that the wire format does not repeat the topic. Preserves the
 * order.
 */
export function groupByTopic<Item extends { readonly topicId: Uuid }, Wire>(
  items: readonly Item[],
  toWire: (item: Item) => Wire,
): { topicId: string; partitions: Wire[] }[] {
  const topics: { topicId: string; partitions: Wire[] }[] = [];
  for (const item of items) {
    const last = topics.at(-1);
    if (last?.topicId === item.topicId) last.partitions.push(toWire(item));
    else topics.push({ topicId: item.topicId, partitions: [toWire(item)] });
  }
  return topics;
}
