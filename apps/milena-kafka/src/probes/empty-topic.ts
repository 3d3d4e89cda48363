import { alterConfigs, deleteRecords } from '@milena/kafka-protocol';
import type { SeedTopic } from '@milena/seed';
import type { Cluster } from '../cluster/cluster';
import { sendDirectRequest, requireSuccess, TIMEOUT } from './send-direct-request';
import { partitionsOf } from './partitions';

/** Kafka's config resource type for topics. */
const TOPIC = 2;

async function configure(cluster: Cluster, name: string, configs: SeedTopic['configs']): Promise<void> {
  const present = cluster.image().config({ type: 'TOPIC', name });
  if (present.size === configs.length && configs.every((each) => present.get(each.name) === each.value)) return;
  const resources = [{ resourceType: TOPIC, resourceName: name, configs }];
  const { responses } = await sendDirectRequest(cluster.anyServer, alterConfigs, { resources, validateOnly: false });
  requireSuccess(`configure topic ${name}`, responses[0]);
  await cluster.untilSettled();
}

/** Deletes all records of a topic. Returns false if the broker rejects that, as it does for a compacted topic. */
async function deleteAllRecords(cluster: Cluster, name: string): Promise<boolean> {
  for (const at of partitionsOf(cluster, name)) {
    const topics = [{ name, partitions: [{ partitionIndex: at.partition, offset: -1 }] }];
    const response = await sendDirectRequest(cluster.leaderOf(at), deleteRecords, { topics, ...TIMEOUT });
    if (response.topics[0]?.partitions[0]?.errorCode !== 0) return false;
  }
  return true;
}

/**
 * Restores a topic's initial configuration and deletes its records. Offsets keep increasing, because a consumer keeps
 * its position and would skip the records of a re-created topic. Returns false if the topic must be re-created: it was
 * deleted or has gained partitions.
 */
export async function emptyTopic(cluster: Cluster, { name, numPartitions, configs }: SeedTopic): Promise<boolean> {
  const count = numPartitions > 0 ? numPartitions : cluster.anyServer.context.config.server.number('num.partitions');
  if (partitionsOf(cluster, name).length !== count) return false;
  if (!(await deleteAllRecords(cluster, name))) {
    const others = configs.filter((each) => each.name !== 'cleanup.policy');
    await configure(cluster, name, [...others, { name: 'cleanup.policy', value: 'delete' }]);
    if (!(await deleteAllRecords(cluster, name))) return false;
  }
  await configure(cluster, name, configs);
  return true;
}
