import type { TopicOptions, Topics } from '../api/options';
import type { Cluster } from '../cluster/cluster';
import { granted } from './ask';
import { makeTopics } from './partitions';
import { produceMessages } from './produce-messages';

/** Each name with its options, however they were given. */
export function topicEntries(topics: Topics = []): readonly (readonly [string, TopicOptions])[] {
  if (Array.isArray(topics)) return topics.map((name) => [String(name), {}]);
  if (typeof topics !== 'object') throw new Error('topics must be a list of names, or options by name');
  return Object.entries(topics ?? {}).map(([name, options]) => [name, (options ?? {}) as TopicOptions]);
}

/** Makes topics with their first messages; throws for the first that cannot be made. */
export async function createTopics(cluster: Cluster, topics: Topics): Promise<void> {
  const entries = topicEntries(topics);
  if (entries.length === 0) return;
  for (const outcome of await makeTopics(cluster, entries)) granted(`create topic ${outcome.name}`, outcome);
  for (const [name, { messages = [] }] of entries) await produceMessages(cluster, name, messages);
}
