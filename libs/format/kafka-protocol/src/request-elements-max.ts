/**
 * The default element limit. An element takes a byte or two to send but microseconds to process, so
 * `socket.request.max.bytes` does not bound the work.
 */
const DEFAULT_ELEMENTS_MAX = 25_000;

const APIS_BY_ELEMENTS_MAX: ReadonlyMap<number, readonly string[]> = new Map([
  // Tools list every topic or group of a cluster.
  [100_000, ['Metadata', 'DescribeTopicPartitions', 'DescribeConfigs', 'FindCoordinator']],
  // A consumer lists every partition that it reads, and one admin request may have 10,000 partitions with their
  // replicas.
  [
    60_000,
    [
      ...['Fetch', 'ListOffsets', 'OffsetForLeaderEpoch', 'OffsetCommit', 'OffsetFetch', 'ConsumerGroupHeartbeat'],
      ...['DescribeLogDirs', 'ListPartitionReassignments'],
      ...['CreateTopics', 'CreatePartitions', 'AlterPartitionReassignments'],
    ],
  ],
  // Clients send a few elements at most. Brokers send markers and share group state to each other over gRPC.
  [
    1_000,
    [
      ...['JoinGroup', 'ListGroups', 'WriteTxnMarkers', 'InitializeShareGroupState', 'ReadShareGroupState'],
      ...['WriteShareGroupState', 'DeleteShareGroupState', 'ReadShareGroupStateSummary'],
    ],
  ],
]);

/** Returns the maximum number of elements in a request. `compileMessageReader` defines what counts (docs/reference/request-costs.md). */
export function requestElementsMax(apiName: string): number {
  return [...APIS_BY_ELEMENTS_MAX].find(([, names]) => names.includes(apiName))?.[0] ?? DEFAULT_ELEMENTS_MAX;
}
