import type { BrokerContext } from '@milena/broker-server';
import { listOffsets } from '@milena/kafka-protocol';
import { OFFSETS_TOPIC } from '@milena/metadata';
import { errorInfo, errorName, type TopicPartition } from '@milena/model';
import type { PartitionOffsets } from '../api/kafka';
import type { Cluster } from '../cluster/cluster';
import { sendDirectRequest, requireSuccess } from './send-direct-request';
import { noSuchTopic, partitionsOf } from './partitions';

const TIMESTAMPS = { start: -2, end: -1 } as const;

/**
 * Returns the log start offset or log end offset of a partition. Retries while a new leader returns a retriable error.
 */
export function offsetAt(cluster: Cluster, at: TopicPartition, which: keyof typeof TIMESTAMPS): Promise<number> {
  const topics = [{ name: at.topic, partitions: [{ partitionIndex: at.partition, timestamp: TIMESTAMPS[which] }] }];
  return cluster.activity.until<number>(async () => {
    const response = (await sendDirectRequest(cluster.leaderOf(at), listOffsets, { replicaId: -1, topics })).topics[0]
      ?.partitions[0];
    const error = errorName(response?.errorCode ?? -1);
    return errorInfo(error).retriable
      ? `ListOffsets for ${at.topic} still fails with ${error}`
      : requireSuccess(`read ${at.topic}`, response).offset;
  });
}

/** Whether `__consumer_offsets` exists. Until it does, the cluster has no groups. */
export function hasOffsetsTopic(cluster: Cluster): boolean {
  return cluster.image().topicByName(OFFSETS_TOPIC) !== undefined;
}

/** Returns the broker that coordinates a group. Throws if no running broker does. */
export function coordinatorOf(cluster: Cluster, group: string): BrokerContext {
  const partition = cluster.anyServer.context.groups.partitionFor(group);
  return cluster.leaderOf({ topic: OFFSETS_TOPIC, partition }).context;
}

/** Returns all committed offsets of a group. */
async function committedBy(cluster: Cluster, groupId: string): Promise<(TopicPartition & { offset: number })[]> {
  if (!hasOffsetsTopic(cluster)) return [];
  const { topics, error } = await coordinatorOf(cluster, groupId).groups.fetchOffsets({ groupId });
  if (error !== 'NONE') throw new Error(`cannot read the offsets of ${groupId}: ${error}`);
  return topics.flatMap(({ topic, partitions }) =>
    partitions.map(({ partition, offset }) => ({ topic, partition, offset: Number(offset) })),
  );
}

/** Returns the leader and offsets of every partition of a topic, with the committed offsets of `group` if given. */
export async function offsetsOf(
  cluster: Cluster,
  topic: string,
  { group }: { readonly group?: string },
): Promise<PartitionOffsets[]> {
  const partitions = partitionsOf(cluster, topic);
  if (partitions.length === 0) throw new Error(noSuchTopic(cluster, topic));
  const commits = group === undefined ? [] : await committedBy(cluster, group);
  const found = partitions.map(async (at) => {
    const { partition } = at;
    const committed = commits.find((each) => each.topic === topic && each.partition === partition)?.offset;
    const start = await offsetAt(cluster, at, 'start');
    const end = await offsetAt(cluster, at, 'end');
    return {
      partition,
      leader: cluster.leaderOf(at).context.nodeId,
      start,
      end,
      ...(committed !== undefined && { committed }),
    };
  });
  return Promise.all(found);
}
