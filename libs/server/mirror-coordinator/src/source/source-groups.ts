import { responseResult, type BrokerConnection, type KafkaClient } from '@milena/kafka-client';
import { listGroups, offsetFetch, type ResponseOf } from '@milena/kafka-protocol';
import { failure, inBatches, success, type Endpoint, type Failure, type Result } from '@milena/model';
import type { SourceCluster } from './describe-source';

const GROUPS_PER_REQUEST = 200;
/** In the size of a request, this many named partitions count as one group. */
const PARTITIONS_PER_GROUP = 100;
/** The first version of OffsetFetch that takes several groups (KIP-709), and the last one that names topics. */
const OFFSET_FETCH_VERSIONS = { batched: 8, last: 9 };

/** A group of a source cluster. */
interface ListedGroup {
  readonly coordinator: Endpoint;
  readonly isShareGroup: boolean;
  readonly hasMembers: boolean;
}

/** A committed offset of a source group. */
export interface SourceOffset {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly metadata: string;
}

/** What to read of the groups of a source cluster. */
interface OffsetQuery {
  /** The wanted topics, by name. */
  readonly topics: ReadonlyMap<string, { readonly partitionCount: number }>;
  /** Whether a group fails with UNSTABLE_OFFSET_COMMIT while a transaction commits one of its offsets (KIP-447). */
  readonly requireStable: boolean;
  /**
   * Whether all partitions of `topics` are named for each group. Otherwise the source reports only partitions that have
   * a committed offset, and so hides a transaction that commits the first one.
   */
  readonly namesPartitions: boolean;
}

/** Results by group id. `error` is set if groups may be missing. */
interface ByGroup<Value> {
  readonly groups: Map<string, Value>;
  readonly error: Failure | undefined;
}

interface GroupRequest {
  readonly groupId: string;
  /** Null for the partitions that have a committed offset. */
  readonly topics: readonly { readonly name: string; readonly partitionIndexes: readonly number[] }[] | null;
}

type FetchedGroup = Pick<ResponseOf<typeof offsetFetch>['groups'][number], 'groupId' | 'errorCode'> & {
  readonly topics: ResponseOf<typeof offsetFetch>['topics'];
};

/** Lists the selected groups of all source brokers. Kafka leaves out those that the link's user may not describe. */
export async function listSourceGroups(
  client: KafkaClient,
  { brokers }: SourceCluster,
  isSelected: (groupId: string) => boolean,
): Promise<ByGroup<ListedGroup>> {
  const groups = new Map<string, ListedGroup>();
  let error: Failure | undefined;
  const disputed: string[] = [];
  const list = async ([id, coordinator]: readonly [number, Endpoint]): Promise<void> => {
    const response = await client.withBroker(coordinator, 'group', (each) => each.request(listGroups, {}));
    const checked = response.ok ? responseResult(response.value) : response;
    if (!checked.ok) error ??= prefixed(`Cannot list the groups of source broker ${id}`, checked.error);
    // A broker that is loading one partition of offsets still lists the groups of the others.
    for (const { groupId, protocolType, groupState } of response.ok ? response.value.groups : []) {
      if (!isSelected(groupId)) continue;
      if (groups.has(groupId)) disputed.push(groupId);
      const hasMembers = !['Empty', 'Dead', ''].includes(groupState);
      groups.set(groupId, { coordinator, isShareGroup: protocolType === 'share', hasMembers });
    }
  };
  await Promise.all([...brokers].map(list));
  // One of two brokers that list a group is a deposed coordinator, whose offsets are old.
  for (const groupId of disputed) {
    groups.delete(groupId);
    error ??= { code: 'NOT_COORDINATOR', message: `Two brokers of the source list group '${groupId}'.` };
  }
  return { groups, error };
}

/**
 * Fetches the offsets of groups, each from the brokers that may coordinate it. Every group gets a result, unless a
 * request fails. A group that none of its brokers coordinates gets NOT_COORDINATOR.
 */
export async function fetchSourceOffsets(
  client: KafkaClient,
  candidates: Iterable<readonly [groupId: string, broker: Endpoint]>,
  query: OffsetQuery,
): Promise<ByGroup<Result<readonly SourceOffset[]>>> {
  const byBroker = new Map<Endpoint, string[]>();
  for (const [groupId, broker] of candidates) {
    if (!byBroker.has(broker)) byBroker.set(broker, []);
    byBroker.get(broker)?.push(groupId);
  }
  const groups = new Map<string, Result<readonly SourceOffset[]>>();
  let error: Failure | undefined;
  const named = [...(query.namesPartitions ? query.topics : [])].map(([name, { partitionCount }]) => ({
    name,
    partitionIndexes: Array.from({ length: partitionCount }, (_, index) => index),
  }));
  const namedWeight = named.reduce((sum, each) => sum + each.partitionIndexes.length, 0) / PARTITIONS_PER_GROUP;
  const requestOf = (groupId: string) => ({ groupId, topics: query.namesPartitions ? named : null });
  const fetchFrom = async ([broker, groupIds]: readonly [Endpoint, readonly string[]]): Promise<void> => {
    for (const batch of inBatches(groupIds.map(requestOf), GROUPS_PER_REQUEST, () => Math.max(1, namedWeight))) {
      const fetched = await client.withBroker(broker, 'group', (each) => fetchBatch(each, batch, query));
      if (!fetched.ok) {
        error ??= prefixed('Cannot fetch group offsets from the source', fetched.error);
        return;
      }
      const byId = new Map(fetched.value.map((group) => [group.groupId, group]));
      for (const { groupId } of batch) {
        const offsets = offsetsOf(byId.get(groupId), query);
        if (!groups.has(groupId) || offsets.ok || offsets.error.code !== 'NOT_COORDINATOR')
          groups.set(groupId, offsets);
      }
    }
  };
  await Promise.all([...byBroker].map(fetchFrom));
  return { groups, error };
}

async function fetchBatch(
  connection: BrokerConnection,
  requests: readonly GroupRequest[],
  { requireStable }: OffsetQuery,
): Promise<Result<readonly FetchedGroup[]>> {
  const opened = await connection.opened;
  if (!opened.ok) return opened;
  if (connection.supports(offsetFetch, OFFSET_FETCH_VERSIONS.batched)) {
    const body = { groups: requests, requireStable };
    const response = await connection.request(offsetFetch, body, { versionMax: OFFSET_FETCH_VERSIONS.last });
    return response.ok ? success(response.value.groups) : response;
  }
  const groups: FetchedGroup[] = [];
  for (const { groupId, topics } of requests) {
    const response = await connection.request(offsetFetch, { groupId, topics, requireStable });
    if (!response.ok) return response;
    groups.push({ ...response.value, groupId });
  }
  return success(groups);
}

function offsetsOf(group: FetchedGroup | undefined, { topics }: OffsetQuery): Result<readonly SourceOffset[]> {
  if (group === undefined) return failure('NOT_COORDINATOR', 'the response lacks the group');
  const checked = responseResult(group);
  if (!checked.ok) return checked.error.code === 'GROUP_ID_NOT_FOUND' ? success([]) : checked;
  const offsets: SourceOffset[] = [];
  for (const { name: topic, partitions } of group.topics) {
    for (const entry of topics.has(topic) ? partitions : []) {
      const committed = responseResult(entry);
      if (!committed.ok) return committed;
      // A client may commit any number. One beyond the safe integers is beyond every log, too.
      const offset = Math.min(Number(entry.committedOffset), Number.MAX_SAFE_INTEGER);
      if (offset >= 0) offsets.push({ topic, partition: entry.partitionIndex, offset, metadata: entry.metadata ?? '' });
    }
  }
  return success(offsets);
}

function prefixed(prefix: string, { code, message }: Failure): Failure {
  return { code, message: `${prefix}: ${message}` };
}
