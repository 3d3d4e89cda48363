import type { MessageInitShape } from '@bufbuild/protobuf';
import { describeReplicaLogsRpc, type ReplicaLogState } from '@milena/cluster-protocol';
import type { PartitionState, TopicImage } from '@milena/metadata';
import { NO_NODE, success, type TopicPartition } from '@milena/model';
import type { PartitionSchema, TopicService } from '@milena/proto';
import type { AdminResponse, AdminCall } from '../admin-method';
import type { GatewayContext } from '../gateway-context';
import { isNumberKey, pageOf, requestedPage, type PageFields } from '../paging';
import { partitionKey } from '../partition-key';
import type { ReadFields } from '../read-metadata';
import { brokerName, partitionName } from '../resource-name';
import { findTopic } from './topic-message';

export interface ListPartitionsFields extends PageFields, ReadFields {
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
  const topic = findTopic(metadata.value.image, parent, 'parent');
  if (!topic.ok) return topic;
  const page = requestedPage(fields, `${parent}/partitions`, isNumberKey);
  if (!page.ok) return page;
  const { after } = page.value;
  const behind = statesFrom(topic.value, after === undefined ? 0 : Number(after) + 1);
  const { items, nextPageToken } = pageOf(behind, page.value, ({ index }) => String(index));
  const requested = items.map(({ index, state }) => ({
    topicPartition: { topic: topic.value.name, partition: index },
    leaderId: state.leader,
  }));
  const { logs, unreachable } = await leaderLogs(context, includeLogs ? requested : [], call);
  const partitions = items.map(({ index, state }) => {
    const topicPartition = { topic: topic.value.name, partition: index };
    return partitionMessage(topicPartition, state, logs.get(partitionKey(topicPartition)));
  });
  return success({ partitions, nextPageToken, unreachable });
}

function* statesFrom(topic: TopicImage, first: number): Iterable<{ index: number; state: PartitionState }> {
  for (let index = first; index < topic.partitionCount; index++) {
    const state = topic.partition(index);
    if (state !== undefined) yield { index, state };
  }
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
): Promise<{ readonly logs: ReadonlyMap<string, ReplicaLogState>; readonly unreachable: string[] }> {
  const byLeader = new Map<number, TopicPartition[]>();
  for (const { topicPartition, leaderId } of partitions) {
    if (leaderId === NO_NODE) continue;
    const together = byLeader.get(leaderId) ?? [];
    byLeader.set(leaderId, together);
    together.push(topicPartition);
  }
  const logs = new Map<string, ReplicaLogState>();
  const unreachable: string[] = [];
  const leaders = [...byLeader].sort(([left], [right]) => left - right);
  const responses = await Promise.all(
    leaders.map(async ([leaderId, led]) => ({
      leaderId,
      response: await context.callBroker(leaderId, describeReplicaLogsRpc, { partitions: led }, call),
    })),
  );
  for (const { leaderId, response } of responses) {
    if (!response.ok) unreachable.push(brokerName(leaderId));
    // Ignore a broker that has just lost leadership: its offsets may be behind the new leader's.
    else for (const log of response.value.logs) if (log.isLeader) logs.set(partitionKey(log.topicPartition), log);
  }
  return { logs, unreachable };
}

function partitionMessage(
  topicPartition: TopicPartition,
  state: PartitionState,
  log: ReplicaLogState | undefined,
): MessageInitShape<typeof PartitionSchema> {
  return {
    name: partitionName(topicPartition),
    index: topicPartition.partition,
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

function logMessage({ logStartOffset, highWatermark, logEndOffset, sizeInBytes }: ReplicaLogState) {
  return {
    logStartOffset: BigInt(logStartOffset),
    highWatermark: BigInt(highWatermark),
    logEndOffset: BigInt(logEndOffset),
    sizeBytes: BigInt(sizeInBytes),
  };
}
