import { listPartitionReassignments, type RequestOf, type ResponseInputOf } from '@milena/kafka-protocol';
import type { MetadataImage, TopicImage } from '@milena/metadata';
import type { NodeApiHandler } from '../api-handler';

type ListRequest = RequestOf<typeof listPartitionReassignments>;
type TopicResponse = ResponseInputOf<typeof listPartitionReassignments>['topics'][number];

/**
 * ListPartitionReassignments: served from this node's metadata image. As in Kafka, partitions that are not being
 * reassigned or do not exist are omitted.
 */
export const listPartitionReassignmentsApi: NodeApiHandler<typeof listPartitionReassignments> = {
  api: listPartitionReassignments,
  handle({ topics }, { broker }) {
    return { throttleTimeMs: 0, errorCode: 0, errorMessage: null, topics: moving(broker.image(), topics) };
  },
};

function moving(image: MetadataImage, requested: ListRequest['topics']): TopicResponse[] {
  const found =
    requested === null
      ? [...image.topics()].map((topic) => topicResponse(topic, indexesOf(topic)))
      : requested.map(({ name, partitionIndexes }) => topicResponse(image.topicByName(name), partitionIndexes));
  return found.filter(({ partitions }) => partitions.length > 0);
}

function indexesOf({ partitionCount }: TopicImage): Iterable<number> {
  return Array(partitionCount).keys();
}

function topicResponse(topic: TopicImage | undefined, indexes: Iterable<number>): TopicResponse {
  const partitions = [...new Set(indexes)].flatMap((partitionIndex) => {
    const state = topic?.partition(partitionIndex);
    if (state === undefined) return [];
    const { replicas, addingReplicas, removingReplicas } = state;
    if (addingReplicas.length === 0 && removingReplicas.length === 0) return [];
    return [{ partitionIndex, replicas, addingReplicas, removingReplicas }];
  });
  return { name: topic?.name ?? '', partitions };
}
