import { brokerName, type AdminCall } from '@milena/admin-api';
import { brokerAdminRpcs, type Plain } from '@milena/cluster-protocol';
import type { MetadataImage } from '@milena/metadata';
import { errorCode, failure, lagByTopic, success, totalLag, type Result } from '@milena/model';
import type { GroupOffset, ListedGroup as ListedGroupMessage } from '@milena/proto/broker/broker_admin';
import type { GatewayContext } from '../gateway-context';
import { lagOf, logEnds } from './offset-lag';

const GROUPS_PER_REQUEST = 1_000;
/** Bounds the memory of one call. */
const OFFSETS_MAX = 1_000_000;

/** A group with its coordinator, and with its total lag if that was queried and is known. */
export interface ListedGroup extends Plain<ListedGroupMessage> {
  readonly coordinatorId: number;
  readonly lag?: number | undefined;
  /** The lag in each topic that `lag` covers; undefined where it is unknown. Unset if the offsets were not read. */
  readonly topicLags?: ReadonlyMap<string, number | undefined>;
}

/** Groups, and the resource names of what could not be reached while listing them. */
export interface GroupListing {
  readonly groups: readonly ListedGroup[];
  readonly unreachable: readonly string[];
}

/**
 * Adds the total lag in the existing topics that the caller may describe, or in those of them that are in `topics`. As
 * in Kafka, reading a group's offsets requires DESCRIBE on the group; any other group gets no lag.
 */
export async function withLag(
  context: GatewayContext,
  image: MetadataImage,
  listing: GroupListing,
  call: AdminCall,
  topics?: ReadonlySet<string>,
): Promise<Result<GroupListing>> {
  const { access } = call;
  const counts = ({ topicPartition: { topic } }: Plain<GroupOffset>): boolean =>
    (topics?.has(topic) ?? true) && image.topicByName(topic) !== undefined && access.may('DESCRIBE', 'TOPIC', topic);
  const allowed = listing.groups.filter(({ groupId }) => access.may('DESCRIBE', 'GROUP', groupId));
  const offsets = new Map<ListedGroup, readonly Plain<GroupOffset>[]>();
  const unreachable = [...listing.unreachable];
  let total = 0;

  async function readOffsets(coordinatorId: number): Promise<void> {
    const pending = allowed.filter((group) => group.coordinatorId === coordinatorId);
    while (pending.length > 0 && total <= OFFSETS_MAX) {
      const groupIds = pending.slice(0, GROUPS_PER_REQUEST).map(({ groupId }) => groupId);
      const response = await context.callBroker(
        coordinatorId,
        brokerAdminRpcs.batchGetGroupOffsets,
        { groupIds },
        call,
      );
      const results = response.ok ? response.value.groups : [];
      if (results.length === 0) return void unreachable.push(brokerName(coordinatorId));
      for (const [index, group] of pending.splice(0, results.length).entries()) {
        const result = results[index];
        if (result?.errorCode !== errorCode('NONE')) {
          unreachable.push(brokerName(coordinatorId));
          continue;
        }
        offsets.set(group, result.offsets.filter(counts));
        total += result.offsets.length;
      }
    }
  }

  await Promise.all([...new Set(allowed.map(({ coordinatorId }) => coordinatorId))].map(readOffsets));
  if (total > OFFSETS_MAX) {
    const advice = 'use a smaller page_size, set no topic, and do not name lag in filter or order_by';
    return failure('POLICY_VIOLATION', `the lag of these groups needs more than ${OFFSETS_MAX} offsets; ${advice}`);
  }
  const ends = await logEnds(context, image, [...offsets.values()].flat(), call);
  const groups = listing.groups.map((group) => {
    if (!access.may('DESCRIBE', 'GROUP', group.groupId)) return { ...group, topicLags: new Map() };
    const lags = offsets.get(group)?.map((each) => ({ topic: each.topicPartition.topic, lag: lagOf(each, ends) }));
    return lags ? { ...group, lag: totalLag(lags.map(({ lag }) => lag)), topicLags: lagByTopic(lags) } : group;
  });
  return success({ groups, unreachable: [...new Set([...unreachable, ...ends.unreachable])] });
}
