import { partitionName, type AdminCall, type AdminRequest } from '@milena/admin-api';
import { brokerAdminRpcs, type Plain } from '@milena/cluster-protocol';
import { clampOffset, failure, NO_NODE, offset, success, type Result, type TopicPartition } from '@milena/model';
import { LogPosition, type GroupService } from '@milena/proto/admin/group';
import type { PartitionOffset } from '@milena/proto/broker/broker_admin';
import type { GatewayContext } from '../gateway-context';
import { partitionKey } from '../partition-key';
import { requestedMs } from '../requests/timestamp-field';
import { leaderLogs, type PartitionWithLeader } from '../topics/topic-partitions';

/** A search by time in a tiered partition takes several requests to the object store. */
const SEARCH_TIMEOUT_MS = 15_000;

/** A partition to reset. `committedOffset` is required for a shift. */
export interface ResetPartition extends PartitionWithLeader {
  readonly committedOffset?: bigint;
}

type Target = AdminRequest<typeof GroupService, 'resetGroupOffsets'>['target'];
type Found = Promise<Result<readonly Plain<PartitionOffset>[]>>;

/**
 * Resolves the target of an offset reset to an offset per partition. Fails if a partition's leader does not respond.
 */
export async function targetOffsets(
  context: GatewayContext,
  partitions: readonly ResetPartition[],
  target: Target,
  call: AdminCall,
): Found {
  const unled = partitions.find(({ leaderId }) => leaderId === NO_NODE);
  if (unled !== undefined) return noLeader(unled.topicPartition);
  if (target.case === 'time') return atTime(context, partitions, requestedMs(target.value), call);
  if (target.case === 'offset') return nearest(context, partitions, () => Number(target.value), call);
  if (target.case === 'shift')
    return nearest(context, partitions, ({ committedOffset = 0n }) => Number(committedOffset + target.value), call);
  return nearest(context, partitions, () => (target.value === LogPosition.START ? 0 : Infinity), call);
}

async function nearest(
  context: GatewayContext,
  partitions: readonly ResetPartition[],
  wanted: (partition: ResetPartition) => number,
  call: AdminCall,
): Found {
  const { logs } = await leaderLogs(context, partitions, call);
  const offsets: Plain<PartitionOffset>[] = [];
  for (const each of partitions) {
    const { topicPartition } = each;
    const log = logs.get(partitionKey(topicPartition));
    if (log === undefined) return noLeader(topicPartition);
    offsets.push({ partition: topicPartition.partition, offset: offset(clampOffset(wanted(each), log)) });
  }
  return success(offsets);
}

async function atTime(
  context: GatewayContext,
  partitions: readonly PartitionWithLeader[],
  timestamp: number,
  call: AdminCall,
): Found {
  const topic = partitions[0]?.topicPartition.topic ?? '';
  const offsets: (readonly Plain<PartitionOffset>[])[] = [];
  for (const leader of new Set(partitions.map(({ leaderId }) => leaderId))) {
    const led = partitions
      .filter(({ leaderId }) => leaderId === leader)
      .map(({ topicPartition }) => topicPartition.partition);
    const response = await context.callBroker(
      leader,
      brokerAdminRpcs.findOffsets,
      { topic, partitions: led, timestamp },
      call,
      SEARCH_TIMEOUT_MS,
    );
    if (!response.ok) return response;
    offsets.push(response.value.offsets);
  }
  return success(offsets.flat().sort((left, right) => left.partition - right.partition));
}

function noLeader(topicPartition: TopicPartition): Result<never> {
  return failure('LEADER_NOT_AVAILABLE', `the leader of ${partitionName(topicPartition)} is not available`);
}
