import type { KafkaClient } from '@milena/cli-runtime/kafka';
import { listPartitionReassignments, type metadata, type ResponseOf } from '@milena/kafka-protocol';
import { topicHealth, type TopicHealth } from '@milena/metadata';
import { mayDescribeCluster } from './may-describe-cluster';
import { readTopicConfig } from './read-topic-config';

type ListedTopic = ResponseOf<typeof metadata>['topics'][number];

/**
 * Returns the health of each topic of a Metadata response, by name. A caller who may not
 * read `min.insync.replicas` or the reassignments sees such topics as under-replicated.
 */
export async function healthOfTopics(
  client: KafkaClient,
  topics: readonly ListedTopic[],
): Promise<ReadonlyMap<string | null, TopicHealth>> {
  const incomplete = topics
    .filter(({ partitions }) => partitions.some(({ isrNodes, replicaNodes }) => isrNodes.length < replicaNodes.length))
    .map(({ name }) => name ?? '');
  const minIsrs = await readTopicConfig(client, incomplete, 'min.insync.replicas');
  const listsMoves = incomplete.length > 0 && (await mayDescribeCluster(client));
  const moving = listsMoves ? (await client.request(listPartitionReassignments, { topics: null })).topics : [];
  const adding = new Map(
    moving.flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex, addingReplicas }) => [`${name} ${partitionIndex}`, addingReplicas] as const),
    ),
  );
  return new Map(
    topics.map(({ name, partitions }) => {
      const states = partitions.map(({ partitionIndex, leaderId, replicaNodes, isrNodes }) => ({
        leader: leaderId,
        replicas: replicaNodes,
        isr: isrNodes,
        addingReplicas: adding.get(`${name} ${partitionIndex}`) ?? [],
      }));
      // Kafka's Metadata response has no machine ids, so each broker counts as a machine.
      return [name, topicHealth(states, () => Number(minIsrs.get(name ?? '') ?? 1), String)];
    }),
  );
}
