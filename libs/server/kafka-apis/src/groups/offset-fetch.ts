import type { FetchedOffset, FetchedOffsets, FetchOffsetsResponse } from '@milena/groups';
import { offsetFetch, type RequestOf, type ResponseInputOf } from '@milena/kafka-protocol';
import type { MetadataImage } from '@milena/metadata';
import { errorCode, NO_EPOCH, ZERO_UUID, type ErrorName } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import type { BrokerContext } from '../broker-context';
import { mapInSlices } from '../map-in-slices';

type Request = RequestOf<typeof offsetFetch>;
type RequestedGroup = Pick<Request['groups'][number], 'groupId' | 'topics'> & Partial<Request['groups'][number]>;
type RequestedTopic = NonNullable<RequestedGroup['topics']>[number];
type Response = ResponseInputOf<typeof offsetFetch>;
type GroupResponse = NonNullable<Response['groups']>[number];
type TopicResponse = GroupResponse['topics'][number];

/** First version with a group-level error code. Earlier versions repeat the error in each partition. */
const GROUP_ERROR_SINCE = 2;
/** First version that can fetch the offsets of several groups in one request. */
const BATCHES_SINCE = 8;
/** First version that identifies topics by id. */
const TOPIC_IDS_SINCE = 10;

/**
 * OffsetFetch: returns committed offsets. A partition without one gets offset -1 and no error. With `requireStable`, a
 * partition whose offset an open transaction may change gets UNSTABLE_OFFSET_COMMIT.
 */
export const offsetFetchApi: ApiHandler<typeof offsetFetch> = {
  api: offsetFetch,
  async handle(request, context) {
    const { broker, apiVersion } = context;
    const { requireStable } = request;
    if (apiVersion >= BATCHES_SINCE) {
      const groups = new Map(request.groups.map((group) => [group.groupId, group]));
      return {
        groups: await mapInSlices(context, groups.values(), (group) =>
          fetchGroup({ ...group, requireStable }, broker, apiVersion),
        ),
      };
    }
    const topics = request.topics?.map((topic) => ({ ...topic, topicId: ZERO_UUID })) ?? null;
    const fetched = await fetchGroup({ groupId: request.groupId, topics, requireStable }, broker, apiVersion);
    if (apiVersion >= GROUP_ERROR_SINCE || fetched.errorCode === 0) return withNames(fetched);
    const failed = topics?.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((index) => nothingFetched(index, fetched.errorCode ?? 0)),
    }));
    return { topics: failed ?? [] };
  },
};

function withNames({ topics, errorCode: code = 0 }: GroupResponse): Response {
  return { topics: topics.map(({ name = '', partitions }) => ({ name, partitions })), errorCode: code };
}

async function fetchGroup(
  {
    groupId,
    topics,
    memberId = null,
    memberEpoch = -1,
    requireStable,
  }: RequestedGroup & { readonly requireStable: boolean },
  broker: BrokerContext,
  version: number,
): Promise<GroupResponse> {
  const image = broker.image();
  const named =
    topics === null
      ? undefined
      : mergeDuplicates(topics).map((topic) => ({ topic, name: nameOf(topic, image, version) }));
  const wanted = named?.flatMap(({ topic, name }) =>
    name === undefined ? [] : [{ topic: name, partitions: topic.partitionIndexes }],
  );
  const fetched = await broker.groups.fetchOffsets({
    groupId,
    requireStable,
    // Admin clients and older consumers send neither a member id nor a member epoch.
    ...(memberId === null && memberEpoch < 0 ? {} : { member: { memberId: memberId ?? '', memberEpoch } }),
    ...(wanted === undefined ? {} : { topics: wanted }),
  });
  if (fetched.error !== 'NONE') return { groupId, topics: [], errorCode: errorCode(fetched.error) };
  const shown = named === undefined ? allOffsets(fetched, image, version) : requestedOffsets(named, fetched.topics);
  return { groupId, topics: shown, errorCode: 0 };
}

/** Merges repeated topics and partitions, each of which would repeat its offsets and their metadata in the response. */
function mergeDuplicates(topics: readonly RequestedTopic[]): readonly RequestedTopic[] {
  const merged = new Map<string, { readonly topic: RequestedTopic; readonly indexes: Set<number> }>();
  for (const topic of topics) {
    const key = topic.name || topic.topicId;
    const known = merged.get(key) ?? { topic, indexes: new Set<number>() };
    merged.set(key, known);
    for (const index of topic.partitionIndexes) known.indexes.add(index);
  }
  return [...merged.values()].map(({ topic: { name, topicId }, indexes }) => ({
    name,
    topicId,
    partitionIndexes: [...indexes],
  }));
}

function nameOf({ name, topicId }: RequestedTopic, image: MetadataImage, version: number): string | undefined {
  return version >= TOPIC_IDS_SINCE ? image.topicById(topicId)?.name : name;
}

/** All committed offsets of a group. Versions that use topic ids omit deleted topics, which have no id. */
function allOffsets({ topics }: FetchOffsetsResponse, image: MetadataImage, version: number): readonly TopicResponse[] {
  return topics.flatMap(({ topic, partitions }): TopicResponse[] => {
    const topicId = image.topicByName(topic)?.id;
    if (version >= TOPIC_IDS_SINCE && topicId === undefined) return [];
    return [{ name: topic, topicId: topicId ?? ZERO_UUID, partitions: partitions.map(fetchedOffset) }];
  });
}

function requestedOffsets(
  named: readonly { readonly topic: RequestedTopic; readonly name: string | undefined }[],
  fetched: readonly FetchedOffsets[],
): readonly TopicResponse[] {
  const byTopic = new Map(fetched.map(({ topic, partitions }) => [topic, partitions]));
  // Kafka lists the topics with an unknown id last.
  const ordered = named.toSorted((left, right) => Number(left.name === undefined) - Number(right.name === undefined));
  return ordered.map(({ topic: { name, topicId, partitionIndexes }, name: known }) => {
    if (known === undefined) {
      const code = errorCode('UNKNOWN_TOPIC_ID');
      return { name, topicId, partitions: partitionIndexes.map((index) => nothingFetched(index, code)) };
    }
    return { name, topicId, partitions: (byTopic.get(known) ?? []).map(fetchedOffset) };
  });
}

function fetchedOffset({ partition, offset, leaderEpoch, metadata, error }: FetchedOffset) {
  return {
    partitionIndex: partition,
    committedOffset: offset,
    committedLeaderEpoch: leaderEpoch,
    metadata,
    errorCode: errorCode(error satisfies ErrorName),
  };
}

function nothingFetched(partitionIndex: number, code: number) {
  return { partitionIndex, committedOffset: -1, committedLeaderEpoch: NO_EPOCH, metadata: '', errorCode: code };
}
