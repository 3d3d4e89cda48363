import { invalidField, partitionName, type AdminCall, type AdminRequest } from '@milena/admin-api';
import { brokerAdminRpcs, type Plain } from '@milena/cluster-protocol';
import {
  checkOffsetReached,
  clampOffset,
  failure,
  NO_NODE,
  offset,
  outOfRangeWarnings,
  success,
  type ReadableOffsets,
  type RequestedOffset,
  type Result,
  type TopicPartition,
} from '@milena/model';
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
type Found = Promise<
  Result<{ readonly offsets: readonly Plain<PartitionOffset>[]; readonly warnings: readonly string[] }>
>;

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
  const { logs } = await leaderLogs(context, partitions, call);
  const requests: RequestedOffset[] = [];
  for (const each of partitions) {
    const { topicPartition } = each;
    const log = logs.get(partitionKey(topicPartition));
    if (log === undefined) return noLeader(topicPartition);
    const { logStartOffset, highWatermark } = log;
    requests.push({ ...topicPartition, logStartOffset, highWatermark, wanted: wantedOffset(target, each, log) });
  }
  const reached = target.case === 'offset' ? checkOffsetReached(requests) : success(undefined);
  if (!reached.ok) return invalidField('offset', reached.error.message);
  return success({
    offsets: requests.map((each) => ({ partition: each.partition, offset: offset(clampOffset(each.wanted, each)) })),
    warnings: outOfRangeWarnings(requests),
  });
}

function wantedOffset(target: Target, { committedOffset = 0n }: ResetPartition, log: ReadableOffsets): number {
  if (target.case === 'offset') return Number(target.value);
  if (target.case === 'shift') return Number(committedOffset + target.value);
  return target.value === LogPosition.START ? log.logStartOffset : log.highWatermark;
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
  return success({ offsets: offsets.flat().sort((left, right) => left.partition - right.partition), warnings: [] });
}

function noLeader(topicPartition: TopicPartition): Result<never> {
  return failure('LEADER_NOT_AVAILABLE', `the leader of ${partitionName(topicPartition)} is not available`);
}
