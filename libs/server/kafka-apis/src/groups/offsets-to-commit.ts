import type { OffsetsToCommit, OffsetToCommit, CommitOffsetsResponse } from '@milena/groups';
import type { offsetCommit, RequestOf } from '@milena/kafka-protocol';
import type { MetadataImage } from '@milena/metadata';
import { errorCode, type ErrorName } from '@milena/model';
import { requestedPartition } from '../requested-topic';
import { outcomesByPartition } from '../records/outcomes-by-partition';

type RequestedTopic = RequestOf<typeof offsetCommit>['topics'][number];

/** One topic of a commit request: the offsets to pass to the coordinator, and the errors of the other partitions. */
export interface RequestedOffsets {
  readonly topic: RequestedTopic;
  readonly known: OffsetsToCommit;
  readonly rejected: ReadonlyMap<number, ErrorName>;
}

/** Splits the partitions of a requested topic into those that exist and those that are rejected. */
export function offsetsToCommit(topic: RequestedTopic, image: MetadataImage, isById: boolean): RequestedOffsets {
  const naming = isById ? { topicId: topic.topicId } : { name: topic.name };
  const rejected = new Map<number, ErrorName>();
  const partitions: OffsetToCommit[] = [];
  let { name } = topic;
  for (const partition of topic.partitions) {
    const found = requestedPartition(image, naming, partition.partitionIndex);
    if (!found.ok) {
      rejected.set(partition.partitionIndex, found.error.code);
      continue;
    }
    name = found.value.name;
    partitions.push({
      partition: partition.partitionIndex,
      offset: partition.committedOffset,
      leaderEpoch: partition.committedLeaderEpoch,
      metadata: partition.committedMetadata ?? '',
    });
  }
  return { topic, known: { topic: name, partitions }, rejected };
}

/** Builds the topics of an OffsetCommit or TxnOffsetCommit response, in the order of the request. */
export function commitResponseTopics(
  requested: readonly ReturnType<typeof offsetsToCommit>[],
  committed: CommitOffsetsResponse['topics'],
  forVersion: (error: ErrorName) => ErrorName,
) {
  const outcomeOf = outcomesByPartition(committed);
  return requested.map(({ topic, known: { topic: name }, rejected }) => ({
    name: topic.name,
    topicId: topic.topicId,
    partitions: topic.partitions.map(({ partitionIndex }) => {
      const error = rejected.get(partitionIndex) ?? outcomeOf(name, partitionIndex);
      return { partitionIndex, errorCode: errorCode(forVersion(error)) };
    }),
  }));
}
