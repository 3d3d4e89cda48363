import type { MessageInitShape } from '@bufbuild/protobuf';
import { listGroupOffsetsRpc, type BrokerGroupOffset, type ReplicaLogState } from '@milena/cluster-protocol';
import { failure, NO_NODE, success, type Result, type TopicPartition } from '@milena/model';
import type { GroupOffsetSchema, GroupService } from '@milena/proto';
import type { AdminResponse, AdminCall } from '../admin-method';
import { callCoordinator } from './call-coordinator';
import type { GatewayContext } from '../gateway-context';
import { pageOf, requestedPage, type PageFields } from '../paging';
import { isPartitionKey, parsePartitionKey, partitionKey } from '../partition-key';
import { groupName, parseGroupName } from '../resource-name';
import { leaderLogs } from '../topics/topic-partitions';

/** Maximum number of offsets that a broker returns in one response. */
const OFFSETS_PER_REQUEST = 1_001;
/** Maximum number of requests to the coordinator for one page. */
const REQUESTS_MAX = 100;
const LAST_PARTITION = 2 ** 31 - 1;

/** Lists a group's committed offsets, with their lag behind the partitions' high watermarks. */
export async function listGroupOffsets(
  context: GatewayContext,
  { parent, ...fields }: PageFields & { readonly parent: string },
  call: AdminCall,
): AdminResponse<typeof GroupService, 'listGroupOffsets'> {
  const parsed = parseGroupName(parent, 'parent');
  if (!parsed.ok) return parsed;
  const groupId = parsed.value;
  const page = requestedPage(fields, `${groupName(groupId)}/offsets`, isPartitionKey);
  if (!page.ok) return page;
  const after = page.value.after === undefined ? {} : { after: parsePartitionKey(page.value.after) };
  const request = { groupId, ...after, limit: page.value.size + 1 };
  const visible = await visibleOffsets(context, request, call);
  if (!visible.ok) return visible;
  const metadata = context.metadata();
  if (!metadata.ok) return metadata;
  const { image } = metadata.value;
  const { items, nextPageToken } = pageOf(visible.value, page.value, ({ topicPartition }) =>
    partitionKey(topicPartition),
  );
  const led = items.map(({ topicPartition }) => {
    const state = image.topicByName(topicPartition.topic)?.partition(topicPartition.partition);
    return { topicPartition, leaderId: state?.leader ?? NO_NODE };
  });
  const { logs, unreachable } = await leaderLogs(context, led, call);
  const offsets = items.map((item) => offsetMessage(item, logs.get(partitionKey(item.topicPartition))));
  return success({ offsets, nextPageToken, unreachable });
}

/**
 * Returns at least `limit` offsets of topics that the caller may describe, or all if there are fewer. Offsets are
 * filtered before pagination, because a page token contains a topic name.
 */
async function visibleOffsets(
  context: GatewayContext,
  first: { readonly groupId: string; readonly after?: TopicPartition; readonly limit: number },
  call: AdminCall,
): Promise<Result<readonly BrokerGroupOffset[]>> {
  const { groupId } = first;
  const isVisible = ({ topicPartition }: BrokerGroupOffset) =>
    call.access.may('DESCRIBE', 'TOPIC', topicPartition.topic);
  const visible: BrokerGroupOffset[] = [];
  let request = first;
  for (let count = 0; count < REQUESTS_MAX; count += 1) {
    const response = await callCoordinator(context, groupId, listGroupOffsetsRpc, request, call);
    if (!response.ok) return response;
    const { offsets } = response.value.response;
    visible.push(...offsets.filter(isVisible));
    const last = offsets.at(-1);
    if (last === undefined || offsets.length < request.limit || visible.length >= first.limit) return success(visible);
    const after = isVisible(last) ? last.topicPartition : { ...last.topicPartition, partition: LAST_PARTITION };
    request = { groupId, after, limit: OFFSETS_PER_REQUEST };
  }
  return failure(
    'TOPIC_AUTHORIZATION_FAILED',
    `${groupName(groupId)} has too many offsets of topics that ${call.principal} may not describe`,
  );
}

function offsetMessage(
  { topicPartition, offset, leaderEpoch, metadata }: BrokerGroupOffset,
  log: ReplicaLogState | undefined,
): MessageInitShape<typeof GroupOffsetSchema> {
  return {
    ...topicPartition,
    committedOffset: BigInt(offset),
    ...(leaderEpoch < 0 ? {} : { leaderEpoch }),
    metadata,
    ...(log === undefined ? {} : ends(log.highWatermark, Number(offset))),
  };
}

function ends(highWatermark: number, committed: number): { highWatermark: bigint; lag: bigint } {
  return { highWatermark: BigInt(highWatermark), lag: BigInt(Math.max(0, highWatermark - committed)) };
}
