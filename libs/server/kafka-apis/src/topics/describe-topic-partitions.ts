import { describeTopicPartitions, type RequestOf, type ResponseInputOf } from '@milena/kafka-protocol';
import { topicNameError } from '@milena/controller';
import { isInternalTopic, type MetadataImage } from '@milena/metadata';
import { errorCode, ZERO_UUID, type ErrorName, type Uuid } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import { PartitionViews } from './partition-view';
import { mapInSlices } from '../map-in-slices';

type DescribeRequest = RequestOf<typeof describeTopicPartitions>;
type DescribeResponse = ResponseInputOf<typeof describeTopicPartitions>;
type TopicResponse = DescribeResponse['topics'][number];
type Cursor = NonNullable<DescribeRequest['cursor']>;

/**
 * Maximum number of partitions per page, even if the client requests more (Kafka's `max.request.partition.size.limit`).
 */
const PAGE_PARTITIONS_MAX = 2_000;

/**
 * DescribeTopicPartitions: describes topics in name order, with pagination. A page ends at the partition limit with a
 * cursor for the next page. A topic deleted between pages is skipped.
 */
export const describeTopicPartitionsApi: ApiHandler<typeof describeTopicPartitions> = {
  api: describeTopicPartitions,
  async handle(request, context) {
    const { broker, connection, access } = context;
    const { cursor, topics } = request;
    if (cursor !== null && !continues(cursor, topics)) {
      return { throttleTimeMs: 0, topics: topics.map(({ name }) => absentTopic('INVALID_REQUEST', name)) };
    }
    const image = broker.image();
    const limit = Math.max(1, Math.min(PAGE_PARTITIONS_MAX, request.responsePartitionLimit));
    const names = namesFrom(request, image);
    const visible: string[] = [];
    const denied: string[] = [];
    await mapInSlices(context, names, (name) => {
      if (access.may('DESCRIBE', 'TOPIC', name)) visible.push(name);
      else if (topics.length > 0 && access.denial('DESCRIBE', 'TOPIC', name)) denied.push(name);
    });
    const found = page(visible, new PartitionViews(image, connection.listenerName), cursor, limit);
    const described = await mapInSlices(context, found.topics, (topic) => ({
      ...topic,
      topicAuthorizedOperations: access.operationBits('TOPIC', topic.name ?? ''),
    }));
    return {
      ...found,
      topics: [...described, ...denied.map((name) => absentTopic('TOPIC_AUTHORIZATION_FAILED', name))],
    };
  },
};

/**
 * Whether a cursor is valid: its topic must be one of the requested topics. If all topics are requested, any name is
 * valid, because the topic may have been deleted.
 */
function continues({ topicName, partitionIndex }: Cursor, topics: DescribeRequest['topics']): boolean {
  return partitionIndex >= 0 && (topics.length === 0 || topics.some(({ name }) => name === topicName));
}

/** The requested topic names, or all names: sorted, distinct, and starting at the cursor. */
function namesFrom({ topics, cursor }: DescribeRequest, image: MetadataImage): readonly string[] {
  const names = topics.length === 0 ? [...image.topics()].map(({ name }) => name) : topics.map(({ name }) => name);
  const sorted = [...new Set(names)].sort();
  return cursor === null ? sorted : sorted.filter((name) => name >= cursor.topicName);
}

function page(names: readonly string[], views: PartitionViews, cursor: Cursor | null, limit: number): DescribeResponse {
  const topics: TopicResponse[] = [];
  let left = limit;
  for (const name of names) {
    const first = cursor?.topicName === name ? cursor.partitionIndex : 0;
    if (left === 0) return { throttleTimeMs: 0, topics, nextCursor: { topicName: name, partitionIndex: first } };
    const topic = views.image.topicByName(name);
    if (topic === undefined) {
      const isAllowed = topicNameError(name) === undefined;
      topics.push(absentTopic(isAllowed ? 'UNKNOWN_TOPIC_OR_PARTITION' : 'INVALID_TOPIC_EXCEPTION', name));
      continue;
    }
    const end = Math.min(topic.partitionCount, first + left);
    const partitions: TopicResponse['partitions'][number][] = [];
    for (let index = first; index < end; index++) {
      const state = topic.partition(index);
      if (state === undefined) continue;
      partitions.push({
        ...views.one(state, index),
        eligibleLeaderReplicas: state.elr,
        lastKnownElr: state.lastKnownElr,
      });
    }
    topics.push({
      errorCode: 0,
      name,
      topicId: topic.id,
      isInternal: isInternalTopic(name),
      partitions,
      ...mirrorFields(views.image, topic.id),
    });
    left -= partitions.length;
    if (end < topic.partitionCount)
      return { throttleTimeMs: 0, topics, nextCursor: { topicName: name, partitionIndex: end } };
  }
  return { throttleTimeMs: 0, topics };
}

function mirrorFields(image: MetadataImage, topicId: Uuid) {
  const mirror = image.mirrorTopic(topicId);
  return mirror && { mirrorState: mirror.state, mirrorLink: image.mirrorLink(mirror.linkId)?.name ?? '' };
}

function absentTopic(error: ErrorName, name: string): TopicResponse {
  return { errorCode: errorCode(error), name, topicId: ZERO_UUID, partitions: [] };
}
