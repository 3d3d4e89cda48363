import type { TopicOptions, Topics } from '../api/options';
import type { Cluster } from '../cluster/cluster';
import { requireSuccess } from './send-direct-request';
import { createEmptyTopics } from './partitions';
import { produceMessages } from './produce-messages';

/** Normalizes `Topics` to pairs of name and options. */
export function topicEntries(topics: Topics = []): readonly (readonly [string, TopicOptions])[] {
  if (Array.isArray(topics)) return topics.map((name) => [String(name), {}]);
  if (typeof topics !== 'object')
    throw new Error('topics must be an array of names, or an object of options by topic name');
  return Object.entries(topics ?? {}).map(([name, options]) => [name, (options ?? {}) as TopicOptions]);
}

/** Creates topics and produces their initial messages. Throws for the first topic that cannot be created. */
export async function createTopics(cluster: Cluster, topics: Topics): Promise<void> {
  const entries = topicEntries(topics);
  if (entries.length === 0) return;
  for (const outcome of await createEmptyTopics(cluster, entries))
    requireSuccess(`create topic ${outcome.name}`, outcome);
  for (const [name, { messages = [] }] of entries) await produceMessages(cluster, name, messages);
}
