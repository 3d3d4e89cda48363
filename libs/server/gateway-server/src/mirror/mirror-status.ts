import { brokerName, type AdminCall } from '@milena/admin-api';
import { mirrorCoordinatorRpcs, mirrorFetcherRpcs, type Plain } from '@milena/cluster-protocol';
import type { MetadataImage, MirrorTopic } from '@milena/metadata';
import { linkCoordinator } from '@milena/mirror';
import { failure, NO_NODE, success, type Result, type Uuid } from '@milena/model';
import type { MirrorPartitionStatus } from '@milena/proto/broker/broker_mirror';
import type { MirrorLinkStatus } from '@milena/proto/broker/broker_mirror_coordinator';
import type { GatewayContext } from '../gateway-context';
import type { LinkScope } from './link-scope';

/** With more topics than this, a request to a leader names none, and the leader returns all. */
const NAMED_TOPICS_MAX = 1_000;

/** What brokers report about links and their topics. It is not filtered by the caller's ACLs. */
export interface MirrorStatus {
  /** The status of a partition; undefined if no leader has reported one. Leaders report only read-only partitions. */
  partition(topicId: Uuid, index: number): Plain<MirrorPartitionStatus> | undefined;
  /** The highest end offset of the source that the leader or the link coordinator knows; undefined if neither does. */
  sourceEndOffset(topicId: Uuid, index: number): number | undefined;
  /** The status of a link on its coordinator, or why there is none. */
  link(linkId: Uuid): Result<Plain<MirrorLinkStatus>>;
  /** The resource names of the brokers that did not respond. */
  readonly unreachable: string[];
}

/** The links and the topics whose status is needed. */
interface StatusScope {
  readonly linkIds: readonly Uuid[];
  readonly topics: readonly MirrorTopic[];
}

/** Queries the coordinators of the links and the leaders of the topics in parallel. It takes at most one timeout. */
export async function queryMirrorStatus(
  context: GatewayContext,
  image: MetadataImage,
  { linkIds, topics }: StatusScope,
  call: AdminCall,
): Promise<MirrorStatus> {
  const all = topics.map(({ topicId }) => topicId);
  const linkId = linkIds.length === 1 ? (linkIds[0] ?? '') : '';
  const topicIds = all.length > NAMED_TOPICS_MAX ? [] : all;
  const coordinatorIds = linkIds.map((id) => linkCoordinator(image, id) ?? NO_NODE);
  const [leaders, coordinators] = await Promise.all([
    callEach(leadersOf(image, all), (id) =>
      context.callBroker(id, mirrorFetcherRpcs.describeMirrorPartitions, { linkId, topicIds }, call),
    ),
    callEach(coordinatorIds, (id) =>
      context.callBroker(id, mirrorCoordinatorRpcs.describeMirrorLinks, { linkId, includeSourceEnds: true }, call),
    ),
  ]);
  const partitions = latestStatuses([...leaders.values()].flatMap((each) => (each.ok ? each.value.partitions : [])));
  const links = [...coordinators.values()].flatMap((each) => (each.ok ? each.value.links : []));
  const sourceEnds = new Map(links.flatMap((link) => link.sourceEnds).map((each) => [each.topicId, each.endOffsets]));
  const silent = [...leaders, ...coordinators].flatMap(([id, response]) => (response.ok ? [] : [id]));
  return {
    partition: (topicId, index) => partitions.get(topicId)?.get(index),
    sourceEndOffset(topicId, index) {
      // The leader of a paused or stopped partition does not fetch, and a new leader may never have reached the source.
      // A leader that has stopped at a truncation knows only the end from before it.
      const isTruncated = image.mirrorPartition(topicId, index)?.stop?.reason === 'source-truncated';
      const known = Math.max(
        isTruncated ? -1 : (partitions.get(topicId)?.get(index)?.sourceEndOffset ?? -1),
        sourceEnds.get(topicId)?.[index] ?? -1,
      );
      return known < 0 ? undefined : known;
    },
    link(id) {
      const brokerId = linkCoordinator(image, id) ?? NO_NODE;
      const response = coordinators.get(brokerId);
      if (response === undefined) return failure('BROKER_NOT_AVAILABLE', 'no broker is running');
      if (!response.ok)
        return failure(response.error.code, `the link coordinator did not respond: ${response.error.message}`);
      const status = response.value.links.find((each) => each.linkId === id);
      return status
        ? success(status)
        : failure('NOT_COORDINATOR', `broker ${brokerId} does not coordinate the link yet`);
    },
    unreachable: [...new Set(silent)].sort((left, right) => left - right).map(brokerName),
  };
}

/** `queryMirrorStatus` for one link and some of its topics. */
export function queryScopeStatus(
  context: GatewayContext,
  { image, link, topics }: LinkScope,
  call: AdminCall,
): Promise<MirrorStatus> {
  return queryMirrorStatus(context, image, { linkIds: [link.id], topics: topics.map(({ mirror }) => mirror) }, call);
}

function* leadersOf(image: MetadataImage, topicIds: readonly Uuid[]): Iterable<number> {
  for (const topic of topicIds.map((id) => image.topicById(id)))
    for (let index = 0; index < (topic?.partitionCount ?? 0); index++) yield topic?.partition(index)?.leader ?? NO_NODE;
}

async function callEach<Response>(brokerIds: Iterable<number>, send: (brokerId: number) => Promise<Result<Response>>) {
  const ids = [...new Set(brokerIds)].filter((id) => id !== NO_NODE);
  return new Map(await Promise.all(ids.map(async (id) => [id, await send(id)] as const)));
}

/** Indexes the statuses by topic and partition. During a leader change, two brokers report a partition. */
function latestStatuses(statuses: readonly Plain<MirrorPartitionStatus>[]) {
  const byTopic = new Map<string, Map<number, Plain<MirrorPartitionStatus>>>();
  for (const status of statuses) {
    const ofTopic = byTopic.get(status.topicId) ?? new Map<number, Plain<MirrorPartitionStatus>>();
    byTopic.set(status.topicId, ofTopic);
    if (status.leaderEpoch >= (ofTopic.get(status.partition)?.leaderEpoch ?? 0)) ofTopic.set(status.partition, status);
  }
  return byTopic;
}
