import {
  brokerName,
  enumField,
  groupName,
  listQuery,
  partitionName,
  resourceId,
  type AdminCall,
  type AdminRequest,
  type AdminResponse,
  type ListFields,
} from '@milena/admin-api';
import { brokerAdminRpcs, type Plain } from '@milena/cluster-protocol';
import { OFFSETS_TOPIC, type MetadataImage } from '@milena/metadata';
import { errorCode, NO_NODE, success, type Result } from '@milena/model';
import { GroupStateSchema, type GroupService, GroupTypeSchema } from '@milena/proto/admin/group';
import type { ListGroupsRequest } from '@milena/proto/broker/broker_admin';
import type { GatewayContext } from '../gateway-context';
import { withLag, type GroupListing, type ListedGroup } from './group-lag';
import { groupStateMessage, groupStateName, groupTypeMessage } from './group-state';
import { UNKNOWN_LAG } from './offset-lag';

/** Maximum number of groups that a broker returns in one response. */
const GROUPS_PER_REQUEST = 1_001;

const FIELDS: ListFields<ListedGroup> = {
  name: { type: 'string', of: ({ groupId }) => groupName(groupId) },
  group_id: { type: 'string', of: ({ groupId }) => groupId },
  type: enumField(GroupTypeSchema, ({ type }) => groupTypeMessage(type)),
  state: enumField(GroupStateSchema, ({ state }) => groupStateMessage(state)),
  protocol_type: { type: 'string', of: ({ protocolType }) => protocolType },
  coordinator_id: { type: 'number', of: ({ coordinatorId }) => coordinatorId },
  lag: { type: 'number', of: ({ lag, topicLags }) => (topicLags?.size === 0 ? undefined : (lag ?? UNKNOWN_LAG)) },
};

/** Lists the groups of all coordinators. The lag is queried for all groups only if it selects the page. */
export async function listGroups(
  context: GatewayContext,
  request: AdminRequest<typeof GroupService, 'listGroups'>,
  call: AdminCall,
): AdminResponse<typeof GroupService, 'listGroups'> {
  const states = request.states.flatMap((state) => groupStateName(state) ?? []).sort();
  // Brokers sort group ids by their UTF-8 bytes. A latin1 string of those bytes has the same order.
  const key = ({ groupId }: ListedGroup) => [Buffer.from(groupId).toString('latin1')];
  const topics = request.topic === '' ? undefined : new Set([resourceId(request.topic)]);
  const query = listQuery(request, {
    listing: `groups?states=${states.join(',')}&${request.topic}`,
    fields: FIELDS,
    key,
  });
  if (!query.ok) return query;
  const metadata = context.metadata();
  if (!metadata.ok) return metadata;
  const { image } = metadata.value;
  const range = topics ? undefined : query.value.range;
  const after = Buffer.from(String(range?.after?.[0] ?? ''), 'latin1').toString();
  const listed = await groupsOfCoordinators(context, image, { after, limit: range?.limit ?? Infinity, states }, call);
  const selectsByLag = topics !== undefined || query.value.uses('lag');
  const all = selectsByLag ? await withLag(context, image, listed, call, topics) : success(listed);
  if (!all.ok) return all;
  const { items, nextPageToken, totalSize } = query.value.page(
    all.value.groups.filter(({ topicLags }) => !topics || topicLags?.size),
  );
  const selected = { ...all.value, groups: items };
  const page = request.includeLag && !selectsByLag ? await withLag(context, image, selected, call) : success(selected);
  if (!page.ok) return page;
  return success({
    groups: page.value.groups.map((group) => groupMessage(group, call)),
    nextPageToken,
    totalSize: range === undefined ? totalSize : listed.totalCount,
    unreachable: [...page.value.unreachable],
  });
}

/**
 * Returns the highest lag of any group by topic; UNKNOWN_LAG if one of them is unknown, or if a group that may read the
 * topic is missing. A topic without groups is left out.
 */
export async function highestLags(
  context: GatewayContext,
  image: MetadataImage,
  topics: ReadonlySet<string>,
  call: AdminCall,
): Promise<Result<{ readonly lags: ReadonlyMap<string, number>; readonly unreachable: readonly string[] }>> {
  const listed = await groupsOfCoordinators(context, image, { after: '', limit: Infinity, states: [] }, call);
  const all = await withLag(context, image, listed, call, topics);
  if (!all.ok) return all;
  const isComplete = listed.unreachable.length === 0 && all.value.groups.every(({ topicLags }) => topicLags);
  const lags = new Map(isComplete ? [] : [...topics].map((topic) => [topic, UNKNOWN_LAG]));
  for (const { topicLags = [] } of all.value.groups)
    for (const [topic, lag = UNKNOWN_LAG] of topicLags) lags.set(topic, Math.max(lags.get(topic) ?? 0, lag));
  return success({ lags, unreachable: all.value.unreachable });
}

/** Queries all coordinators in parallel for up to `limit` groups each. */
async function groupsOfCoordinators(
  context: GatewayContext,
  image: MetadataImage,
  request: Plain<ListGroupsRequest>,
  call: AdminCall,
): Promise<GroupListing & { readonly totalCount: number }> {
  const { coordinators, leaderless } = coordinatorsOf(image);
  const limit = Math.min(request.limit, GROUPS_PER_REQUEST);
  const listings = await Promise.all(
    coordinators.map(async (coordinatorId) => {
      const groups: ListedGroup[] = [];
      let isComplete = true;
      let totalCount = 0;
      while (groups.length < request.limit) {
        const after = groups.at(-1)?.groupId ?? request.after;
        const response = await context.callBroker(
          coordinatorId,
          brokerAdminRpcs.listGroups,
          { ...request, after, limit },
          call,
        );
        isComplete &&= response.ok && response.value.errorCode === errorCode('NONE');
        if (response.ok) totalCount = response.value.totalCount;
        const found = response.ok ? response.value.groups : [];
        groups.push(...found.map((group) => ({ ...group, coordinatorId })));
        if (found.length < limit) break;
      }
      return { groups, totalCount, unreachable: isComplete ? [] : [brokerName(coordinatorId)] };
    }),
  );
  return {
    groups: listings.flatMap(({ groups }) => groups),
    totalCount: listings.reduce((sum, { totalCount }) => sum + totalCount, 0),
    unreachable: [...listings.flatMap(({ unreachable }) => unreachable), ...leaderless],
  };
}

/** Returns the brokers that lead `__consumer_offsets` partitions, and the partitions that have no leader. */
function coordinatorsOf(image: MetadataImage): { coordinators: readonly number[]; leaderless: readonly string[] } {
  const leaders = new Set<number>();
  const leaderless: string[] = [];
  let partition = 0;
  for (const { leader } of image.topicByName(OFFSETS_TOPIC)?.partitions() ?? []) {
    if (leader === NO_NODE) leaderless.push(partitionName({ topic: OFFSETS_TOPIC, partition }));
    else leaders.add(leader);
    partition += 1;
  }
  return { coordinators: [...leaders].sort((left, right) => left - right), leaderless };
}

function groupMessage(
  { groupId, type, protocolType, state, coordinatorId, lag, memberCount }: ListedGroup,
  call: AdminCall,
) {
  return {
    name: groupName(groupId),
    groupId,
    type: groupTypeMessage(type),
    state: groupStateMessage(state),
    protocolType,
    coordinatorId,
    ...(lag === undefined ? {} : { lag: BigInt(lag) }),
    ...(call.access.may('DESCRIBE', 'GROUP', groupId) && { memberCount }),
  };
}
