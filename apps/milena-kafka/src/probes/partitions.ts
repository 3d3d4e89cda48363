import { createTopics } from '@milena/kafka-protocol';
import { isInternalTopic } from '@milena/metadata';
import type { TopicPartition } from '@milena/model';
import { checkIntegerInRange, type SeedTopic } from '@milena/seed';
import type { Cluster } from '../cluster/cluster';
import { sendDirectRequest, TIMEOUT } from './send-direct-request';

/** Returns the partitions of a topic; empty if the topic does not exist. */
export function partitionsOf(cluster: Cluster, topic: string): readonly TopicPartition[] {
  const length = cluster.image().topicByName(topic)?.partitionCount ?? 0;
  return Array.from({ length }, (_, partition) => ({ topic, partition }));
}

/** Returns the names of all non-internal topics. */
export function topicNames(cluster: Cluster): readonly string[] {
  return Array.from(cluster.image().topics(), ({ name }) => name).filter((name) => !isInternalTopic(name));
}

/** Builds the error message for an unknown topic, listing up to 20 existing topics. */
export function noSuchTopic(cluster: Cluster, topic: string): string {
  return `there is no topic ${topic}; existing topics: ${topicNames(cluster).slice(0, 20).join(', ') || 'none'}`;
}

/**
 * Creates topics without their initial messages. Resolves to the CreateTopics result of each, once all brokers have the
 * metadata.
 */
export async function createEmptyTopics(cluster: Cluster, wanted: readonly SeedTopic[]) {
  for (const { name, replicationFactor } of wanted.filter((topic) => topic.replicationFactor > 0))
    checkIntegerInRange(`replicationFactor of ${name}`, replicationFactor, [1, cluster.brokers.length]);
  // Clients get Kafka's default of 1. The topics of a test are replicated, so that their leaders can move.
  const isConfigured = cluster.anyServer.context.config.server.isGiven('default.replication.factor');
  const byDefault = isConfigured ? -1 : Math.min(3, cluster.brokers.length);
  const topics = wanted.map(({ replicationFactor, ...topic }) => ({
    ...topic,
    replicationFactor: replicationFactor > 0 ? replicationFactor : byDefault,
    assignments: [],
  }));
  const response = await sendDirectRequest(cluster.anyServer, createTopics, { topics, ...TIMEOUT });
  await cluster.untilSettled();
  return response.topics;
}
