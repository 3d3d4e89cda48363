import type { MessageInitShape } from '@bufbuild/protobuf';
import { groupName, resourceId, type AdminCall, type AdminResponse, type QueryFields } from '@milena/admin-api';
import { brokerAdminRpcs, type Plain } from '@milena/cluster-protocol';
import { failure, missedRecords, success, type Result } from '@milena/model';
import type { GroupOffsetSchema, GroupService } from '@milena/proto/admin/group';
import type { GroupOffset, ListGroupOffsetsRequest } from '@milena/proto/broker/broker_admin';
import type { GatewayContext } from '../gateway-context';
import { partitionFields, partitionQuery } from '../lists/partition-query';
import { partitionKey } from '../partition-key';
import { callCoordinator } from './call-coordinator';
import { lagOf, logEnds, UNKNOWN_LAG, type LogEnds } from './offset-lag';

/** Maximum number of offsets that a broker returns in one response. */
const OFFSETS_PER_REQUEST = 1_001;
/** Maximum number of requests to the coordinator for one page. */
const REQUESTS_MAX = 100;
const LAST_PARTITION = 2 ** 31 - 1;

/** Lists the partitions that count in a group's lag, with their committed offsets and their lag. */
export async function listGroupOffsets(
  context: GatewayContext,
  { parent, ...fields }: QueryFields & { readonly parent: string },
  call: AdminCall,
): AdminResponse<typeof GroupService, 'listGroupOffsets'> {
  const groupId = resourceId(parent);
  const query = partitionQuery<Plain<GroupOffset> & { readonly lag?: number | undefined }>(
    fields,
    `${groupName(groupId)}/offsets`,
    {
      lag: { type: 'number', of: ({ lag }) => lag ?? UNKNOWN_LAG },
    },
  );
  if (!query.ok) return query;
  const visible = await visibleOffsets(context, { groupId, ...query.value.needed, includeUncommitted: true }, call);
  if (!visible.ok) return visible;
  const { offsets: listed, totalCount } = visible.value;
  const metadata = context.metadata();
  if (!metadata.ok) return metadata;
  const { image } = metadata.value;
  const endsOfAll = query.value.uses('lag') ? await logEnds(context, image, listed, call) : undefined;
  const { items, nextPageToken, totalSize } = query.value.page(
    endsOfAll === undefined ? listed : listed.map((item) => ({ ...item, lag: lagOf(item, endsOfAll) })),
  );
  const ends = endsOfAll ?? (await logEnds(context, image, items, call));
  const offsets = items.map((item) => offsetMessage(item, ends));
  const isComplete = query.value.range === undefined || (fields.pageToken === '' && nextPageToken === '');
  return success({
    offsets,
    nextPageToken,
    totalSize: isComplete ? totalSize : totalCount,
    unreachable: [...ends.unreachable],
  });
}

/**
 * Returns at least `limit` offsets of topics that the caller may describe, or all if there are fewer. Offsets are
 * filtered before pagination, because a page token contains a topic name. `totalCount` counts all such offsets; it is
 * undefined for a share group, whose coordinator does not count them.
 */
export async function visibleOffsets(
  context: GatewayContext,
  first: Plain<ListGroupOffsetsRequest>,
  call: AdminCall,
): Promise<Result<{ readonly offsets: readonly Plain<GroupOffset>[]; readonly totalCount: number | undefined }>> {
  const { groupId } = first;
  const isVisible = ({ topicPartition }: Plain<GroupOffset>) =>
    call.access.may('DESCRIBE', 'TOPIC', topicPartition.topic);
  const visible: Plain<GroupOffset>[] = [];
  let request = { ...first, limit: Math.min(first.limit, OFFSETS_PER_REQUEST) };
  for (let count = 0; count < REQUESTS_MAX; count += 1) {
    const response = await callCoordinator(context, groupId, brokerAdminRpcs.listGroupOffsets, request, call);
    if (!response.ok) return response;
    const { offsets, topicCounts } = response.value.response;
    visible.push(...offsets.filter(isVisible));
    const last = offsets.at(-1);
    if (last === undefined || offsets.length < request.limit || visible.length >= first.limit) {
      const counts = topicCounts.map((each) => (call.access.may('DESCRIBE', 'TOPIC', each.topic) ? each.count : 0));
      const totalCount = counts.length === 0 ? undefined : counts.reduce((sum, each) => sum + each);
      return success({ offsets: visible, totalCount });
    }
    const after = isVisible(last) ? last.topicPartition : { ...last.topicPartition, partition: LAST_PARTITION };
    request = { ...first, after, limit: OFFSETS_PER_REQUEST };
  }
  if (first.limit === Infinity)
    return failure(
      'POLICY_VIOLATION',
      `${groupName(groupId)} has too many offsets for filter and order_by; list them without`,
    );
  return failure(
    'TOPIC_AUTHORIZATION_FAILED',
    `${groupName(groupId)} has too many offsets of topics that ${call.principal} may not describe`,
  );
}

function offsetMessage(item: Plain<GroupOffset>, ends: LogEnds): MessageInitShape<typeof GroupOffsetSchema> {
  const { topicPartition, offset, leaderEpoch, metadata, isUncommitted = false } = item;
  const log = ends.logs.get(partitionKey(topicPartition));
  const missed = isUncommitted ? undefined : missedRecords(item, log);
  const lag = lagOf(item, ends);
  return {
    ...partitionFields(topicPartition),
    ...(isUncommitted ? {} : { committedOffset: BigInt(offset) }),
    ...(leaderEpoch < 0 ? {} : { leaderEpoch }),
    metadata,
    ...(log === undefined ? {} : { highWatermark: BigInt(log.highWatermark) }),
    ...(missed === undefined || missed === 0 ? {} : { missedRecordCount: BigInt(missed) }),
    ...(lag === undefined ? {} : { lag: BigInt(lag) }),
  };
}
