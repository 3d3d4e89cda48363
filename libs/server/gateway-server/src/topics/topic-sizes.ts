import { brokerName, type AdminCall } from '@milena/admin-api';
import { brokerAdminRpcs } from '@milena/cluster-protocol';
import { isTieredTopic, type MetadataImage, type TopicImage } from '@milena/metadata';
import type { GatewayContext } from '../gateway-context';

/** For more topics than this, requesting all topics is cheaper than naming them. */
export const NAMED_TOPICS_MAX = 1_000;

/** A topic, with its sizes if they were queried. */
export interface SizedTopic {
  readonly topic: TopicImage;
  /** The sum of the leaders' logs; undefined unless every partition has exactly one leader that responded. */
  readonly sizeBytes?: number | undefined;
  /** The sum of all replicas; undefined unless all their brokers responded. */
  readonly diskBytes?: number | undefined;
  /** The size of the topic's segments in the object store; undefined unless the topic is tiered. */
  readonly remoteBytes?: number | undefined;
}

/** Queries all unfenced brokers in parallel, with one request each. Also returns the brokers that did not respond. */
export async function withSizes(
  context: GatewayContext,
  image: MetadataImage,
  topics: readonly SizedTopic[],
  call: AdminCall,
): Promise<{ readonly topics: readonly SizedTopic[]; readonly unreachable: string[] }> {
  if (topics.length === 0) return { topics, unreachable: [] };
  const named = topics.length > NAMED_TOPICS_MAX ? [] : topics.map(({ topic }) => topic.name);
  const sums = new Map(topics.map(({ topic }) => [topic.name, { replicaBytes: 0, leaderBytes: 0, leaderCount: 0 }]));
  const missing = await Promise.all(
    image.brokers().map(async ({ id, fenced }) => {
      const response = fenced
        ? undefined
        : await context.callBroker(id, brokerAdminRpcs.getTopicSizes, { topics: named }, call);
      if (response?.ok !== true) return [id];
      for (const { topic, replicaBytes, leaderBytes, leaderCount } of response.value.topics) {
        const sum = sums.get(topic);
        if (sum === undefined) continue;
        sum.replicaBytes += replicaBytes;
        sum.leaderBytes += leaderBytes;
        sum.leaderCount += leaderCount;
      }
      return [];
    }),
  );
  const silent = new Set(missing.flat());
  const hasAllReplicas = (topic: TopicImage): boolean =>
    silent.size === 0 || ![...topic.partitions()].some(({ replicas }) => replicas.some((id) => silent.has(id)));
  const sized = topics.map(({ topic }) => {
    const { replicaBytes = 0, leaderBytes, leaderCount } = sums.get(topic.name) ?? {};
    return {
      topic,
      sizeBytes: leaderCount === topic.partitionCount ? leaderBytes : undefined,
      diskBytes: hasAllReplicas(topic) ? replicaBytes : undefined,
      remoteBytes: isTieredTopic(image, topic.name) ? remoteBytesOf(image, topic) : undefined,
    };
  });
  return { topics: sized, unreachable: [...silent].map(brokerName) };
}

/** The committed size of a topic's segments in the object store. */
function remoteBytesOf(image: MetadataImage, { id, partitionCount }: TopicImage): number {
  let sum = 0;
  for (let index = 0; index < partitionCount; index++) sum += image.remoteLog(id, index)?.sizeBytes ?? 0;
  return sum;
}
