import type { SeedTopic } from '@milena/seed';
import type { Cluster } from '../cluster/cluster';
import { requireSuccess } from './send-direct-request';
import { createEmptyTopics } from './partitions';
import { produceMessages } from './produce-messages';

/** Creates topics and produces their initial messages. Throws for the first topic that cannot be created. */
export async function createTopics(cluster: Cluster, topics: readonly SeedTopic[]): Promise<void> {
  if (topics.length === 0) return;
  for (const outcome of await createEmptyTopics(cluster, topics))
    requireSuccess(`create topic ${outcome.name}`, outcome);
  for (const { name, messages } of topics) await produceMessages(cluster, name, messages);
}
