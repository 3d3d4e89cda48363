import { describeLogDirs, type RequestOf, type ResponseInputOf } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import type { DescribedReplica, DirectoryState } from '@milena/replica-manager';
import type { ApiHandler } from '../api-handler';
import type { TieringDescriber } from '../broker-context';
import { distinctPartitions } from '../distinct-partitions';

type RequestedTopics = RequestOf<typeof describeLogDirs>['topics'];
type DirectoryResult = ResponseInputOf<typeof describeLogDirs>['results'][number];
type TopicLogs = DirectoryResult['topics'][number];

/**
 * DescribeLogDirs: lists this broker's log directories and their replicas. Requested partitions without a replica here
 * are omitted. An offline directory gets KAFKA_STORAGE_ERROR.
 */
export const describeLogDirsApi: ApiHandler<typeof describeLogDirs> = {
  api: describeLogDirs,
  handle({ topics: requested, includeTiering }, { broker }) {
    const isRequested = filterOf(requested);
    const tieringOf = includeTiering ? broker.tieringDescriber() : undefined;
    const results = broker.logDirectories.describe().map((directory) => resultOf(directory, isRequested, tieringOf));
    return { throttleTimeMs: 0, errorCode: 0, results };
  },
};

function resultOf(
  { path: logDir, space, replicas, isCordoned }: DirectoryState,
  isRequested: (replica: DescribedReplica) => boolean,
  tieringOf: TieringDescriber | undefined,
): DirectoryResult {
  if (space === undefined) return { errorCode: errorCode('KAFKA_STORAGE_ERROR'), logDir, topics: [] };
  const topics = new Map<string, TopicLogs['partitions'][number][]>();
  for (const { topicPartition, sizeInBytes, offsetLag, isFuture } of replicas.filter(isRequested)) {
    const { topic, partition: partitionIndex } = topicPartition;
    const partitions = topics.get(topic) ?? [];
    topics.set(topic, partitions);
    const tiering = isFuture ? undefined : tieringOf?.(topicPartition);
    partitions.push({
      partitionIndex,
      partitionSize: sizeInBytes,
      offsetLag,
      isFutureKey: isFuture,
      ...(tiering && { tiering }),
    });
  }
  return {
    errorCode: 0,
    logDir,
    topics: [...topics].map(([name, partitions]) => ({ name, partitions })),
    totalBytes: knownBytes(space.totalBytes),
    usableBytes: knownBytes(space.freeBytes),
    isCordoned: isCordoned === true,
  };
}

/** Returns -1 if the file system does not report the size. */
function knownBytes(bytes: number): number {
  return Number.isFinite(bytes) ? bytes : -1;
}

function filterOf(requested: RequestedTopics): (replica: DescribedReplica) => boolean {
  if (requested === null) return () => true;
  const topics = new Map([...distinctPartitions(requested)].map(([topic, partitions]) => [topic, new Set(partitions)]));
  return ({ topicPartition: { topic, partition } }) => topics.get(topic)?.has(partition) === true;
}
