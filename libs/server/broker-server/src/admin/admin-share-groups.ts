import type { Plain } from '@milena/cluster-protocol';
import type { ShareGroupDescription } from '@milena/groups';
import type { BrokerContext } from '@milena/kafka-apis';
import { consumerAssignment, consumerSubscription } from '@milena/kafka-protocol';
import type { MetadataImage } from '@milena/metadata';
import { compareTopicPartitions, failure, NO_EPOCH, success, type Result, type Uuid } from '@milena/model';
import type {
  CommitGroupOffsetsRequest,
  DeleteGroupOffsetsRequest,
  DescribeGroupResponse,
  GroupOffset,
  ListGroupOffsetsRequest,
} from '@milena/proto/broker/broker_admin';
import { groupFailure } from './group-failure';

/** Each offset takes a call to the share coordinator and one to the partition leader. */
const READS_AT_A_TIME = 100;

type Broker = Pick<BrokerContext, 'image' | 'shares'>;

/** Encodes the partitions that are assigned to a member in the classic consumer protocol. Omits deleted topics. */
export function encodeAssignment(
  assigned: ReadonlyMap<Uuid, ReadonlySet<number>>,
  image: () => MetadataImage,
): Uint8Array {
  return consumerAssignment.encode(0, {
    assignedPartitions: [...assigned]
      .map(([topicId, partitions]) => ({ topic: image().topicById(topicId)?.name ?? '', partitions: [...partitions] }))
      .filter(({ topic }) => topic !== ''),
  });
}

/** Describes a share group, encoding subscriptions and assignments in the classic consumer protocol. */
export function shareGroupResponse(
  { image }: Broker,
  { state, members }: ShareGroupDescription,
): Plain<DescribeGroupResponse> {
  return {
    state,
    type: 'share',
    protocolType: 'share',
    protocolName: 'simple',
    members: members.map(({ memberId, clientId, clientHost, topicNames, assigned }) => ({
      memberId,
      clientId,
      clientHost,
      metadata: consumerSubscription.encode(0, { topics: topicNames }),
      assignment: encodeAssignment(assigned, image),
    })),
  };
}

/** Lists up to `limit` start offsets of a share group after `after`. Omits partitions that the group has not read yet. */
export async function listShareOffsets(
  { image, shares }: Broker,
  { groupId, states }: ShareGroupDescription,
  { after, limit }: Plain<ListGroupOffsetsRequest>,
): Promise<Result<readonly Plain<GroupOffset>[]>> {
  const keys = [...states.initialized]
    .filter(([topicId]) => image().topicById(topicId) !== undefined)
    .flatMap(([topicId, { name, partitions }]) =>
      [...partitions].map((partition) => ({ topicId, topic: name, partition })),
    )
    .filter((key) => after === undefined || compareTopicPartitions(key, after) > 0)
    .sort(compareTopicPartitions);
  const offsets: Plain<GroupOffset>[] = [];
  for (let from = 0; from < keys.length && offsets.length < limit; from += READS_AT_A_TIME) {
    const reads = keys.slice(from, from + READS_AT_A_TIME).map(async ({ topicId, topic, partition }) => ({
      topicPartition: { topic, partition },
      state: await shares.offsets.describe({ groupId, topicId, partition }),
    }));
    for (const { topicPartition, state } of await Promise.all(reads)) {
      if (!state.ok) return groupFailure(state.error.code, groupId);
      const { startOffset: offset, lag: shareLag } = state.value;
      if (offset >= 0) offsets.push({ topicPartition, offset, leaderEpoch: NO_EPOCH, metadata: '', shareLag });
    }
  }
  return success(offsets.slice(0, limit));
}

/** Sets start offsets of a share group without members. */
export async function alterShareOffsets(
  { image, shares }: Broker,
  { groupId, topic, offsets }: Plain<CommitGroupOffsetsRequest>,
): Promise<Result<object>> {
  const topicId = image().topicByName(topic)?.id;
  if (topicId === undefined) return unknownTopic(topic);
  const starts = offsets.map(({ partition, offset }) => ({ groupId, topicId, partition, startOffset: offset }));
  const error = await shares.offsets.alter(groupId, starts);
  return error === 'NONE' ? success({}) : groupFailure(error, groupId);
}

/** Deletes the offsets of a share group without members. As in Kafka, only the offsets of an entire topic can be deleted. */
export async function deleteShareOffsets(
  { image, shares }: Broker,
  { groupId, topic: name, partitions }: Plain<DeleteGroupOffsetsRequest>,
): Promise<Result<object>> {
  const topic = image().topicByName(name);
  if (topic === undefined) return unknownTopic(name);
  if (new Set(partitions).size < topic.partitionCount)
    return failure(
      'INVALID_REQUEST',
      `share group '${groupId}': offsets can be deleted only for all partitions of a topic; omit partition_indexes`,
    );
  const error = await shares.offsets.deleteOffsets(groupId, new Set([topic.id]));
  return error === 'NONE' ? success({}) : groupFailure(error, groupId);
}

function unknownTopic(topic: string): Result<never> {
  return failure('UNKNOWN_TOPIC_OR_PARTITION', `topic '${topic}' does not exist`);
}
