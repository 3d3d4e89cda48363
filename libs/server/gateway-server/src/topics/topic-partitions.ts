import type { MessageInitShape } from '@bufbuild/protobuf';
import {
  brokerName,
  listQuery,
  partitionName,
  type AdminCall,
  type AdminResponse,
  type ListFields,
  type QueryFields,
} from '@milena/admin-api';
import { brokerAdminRpcs, hasCurrentOffsets, type Plain } from '@milena/cluster-protocol';
import { isTieredTopic, type PartitionState } from '@milena/metadata';
import { NO_NODE, success, type TopicPartition } from '@milena/model';
import type { PartitionSchema, TopicService } from '@milena/proto/admin/topic';
import type { ReplicaLog } from '@milena/proto/broker/broker_admin';
import type { GatewayContext } from '../gateway-context';
import { partitionKey } from '../partition-key';
import type { ReadFields } from '../read-metadata';
import { partitionTiering } from '../tiering/partition-tiering';
import { findTopic } from './topic-message';

const FIELDS: ListFields<{ readonly index: number; readonly state: PartitionState }> = {
  partition_index: { type: 'number', of: ({ index }) => index },
  leader_id: { type: 'number', of: ({ state }) => (state.leader === NO_NODE ? undefined : state.leader) },
  replica_ids: { type: 'strings', of: ({ state }) => state.replicas.map(String) },
  isr_ids: { type: 'strings', of: ({ state }) => state.isr.map(String) },
};

export interface ListPartitionsFields extends QueryFields, ReadFields {
  readonly parent: string;
  readonly includeLogs: boolean;
}

/** Lists the partitions of a topic. With `includeLogs`, also queries their leaders for offsets and sizes. */
export async function listPartitions(
  context: GatewayContext,
  { parent, includeLogs, ...fields }: ListPartitionsFields,
  call: AdminCall,
): AdminResponse<typeof TopicService, 'listPartitions'> {
  const metadata = await context.read(fields, call);
  if (!metadata.ok) return metadata;
  const { image } = metadata.value;
  const topic = findTopic(image, parent);
  if (!topic.ok) return topic;
  const query = listQuery(fields, { listing: `${parent}/partitions`, fields: FIELDS, key: ({ index }) => [index] });
  if (!query.ok) return query;
  const { items, nextPageToken, totalSize } = query.value.page(
    [...topic.value.partitions()].map((state, index) => ({ index, state })),
  );
  const requested = items.map(({ index, state }) => ({
    topicPartition: { topic: topic.value.name, partition: index },
    leaderId: state.leader,
  }));
  // Kafka reports offsets to a caller who may describe the topic, but sizes only in DescribeLogDirs.
  const showsSizes = call.access.may('DESCRIBE', 'CLUSTER');
  const showsTiering = includeLogs && showsSizes && isTieredTopic(image, topic.value.name);
  const [{ logs, unreachable }, tierings] = await Promise.all([
    leaderLogs(context, includeLogs ? requested : [], call),
    partitionTiering(context, topic.value, showsTiering ? items.map(({ index }) => index) : [], call),
  ]);
  const partitions = items.map(({ index, state }) => {
    const topicPartition = { topic: topic.value.name, partition: index };
    const log = logs.get(partitionKey(topicPartition));
    const message = partitionMessage(
      topicPartition,
      state,
      log && { ...log, sizeBytes: showsSizes ? log.sizeBytes : 0 },
    );
    const tiering = tierings.get(index);
    return tiering === undefined ? message : Object.assign(message, { tiering });
  });
  return success({ partitions, nextPageToken, totalSize, unreachable });
}

export interface PartitionWithLeader {
  readonly topicPartition: TopicPartition;
  /** The leader's broker id; NO_NODE if there is no leader, in which case no broker is queried. */
  readonly leaderId: number;
}

/** Queries the partitions' leaders in parallel for their logs. Also returns the brokers that did not respond. */
export async function leaderLogs(
  context: GatewayContext,
  partitions: readonly PartitionWithLeader[],
  call: AdminCall,
): Promise<{ readonly logs: ReadonlyMap<string, Plain<ReplicaLog>>; readonly unreachable: string[] }> {
  const byLeader = new Map<number, TopicPartition[]>();
  for (const { topicPartition, leaderId } of partitions) {
    if (leaderId === NO_NODE) continue;
    const together = byLeader.get(leaderId) ?? [];
    byLeader.set(leaderId, together);
    together.push(topicPartition);
  }
  const logs = new Map<string, Plain<ReplicaLog>>();
  const unreachable: string[] = [];
  const leaders = [...byLeader].sort(([left], [right]) => left - right);
  const responses = await Promise.all(
    leaders.map(async ([leaderId, led]) => ({
      leaderId,
      response: await context.callBroker(leaderId, brokerAdminRpcs.describeReplicaLogs, { partitions: led }, call),
    })),
  );
  for (const { leaderId, response } of responses) {
    if (!response.ok) unreachable.push(brokerName(leaderId));
    else
      for (const log of response.value.logs.filter(hasCurrentOffsets)) logs.set(partitionKey(log.topicPartition), log);
  }
  return { logs, unreachable };
}

function partitionMessage(
  topicPartition: TopicPartition,
  state: PartitionState,
  log: Plain<ReplicaLog> | undefined,
): MessageInitShape<typeof PartitionSchema> {
  return {
    name: partitionName(topicPartition),
    partitionIndex: topicPartition.partition,
    ...(state.leader === NO_NODE ? {} : { leaderId: state.leader }),
    leaderEpoch: state.leaderEpoch,
    partitionEpoch: state.partitionEpoch,
    replicaIds: [...state.replicas],
    isrIds: [...state.isr],
    addingReplicaIds: [...state.addingReplicas],
    removingReplicaIds: [...state.removingReplicas],
    elrIds: [...state.elr],
    ...(log === undefined ? {} : { log: logMessage(log) }),
  };
}

function logMessage({ logStartOffset, highWatermark, logEndOffset, sizeBytes }: Plain<ReplicaLog>) {
  return {
    logStartOffset: BigInt(logStartOffset),
    highWatermark: BigInt(highWatermark),
    logEndOffset: BigInt(logEndOffset),
    sizeBytes: BigInt(sizeBytes),
  };
}
