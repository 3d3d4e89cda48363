import { listOffsets, type RequestOf, type ResponseInputOf } from '@milena/kafka-protocol';
import type { MetadataImage } from '@milena/metadata';
import { errorCode, failure, success, type ErrorName, type Result } from '@milena/model';
import type { OffsetQueryResult, OffsetQuery, OffsetSpec } from '@milena/replica-manager';
import type { ApiHandler } from '../api-handler';
import { DEBUGGING_REPLICA_ID } from './debugging-replica-id';
import { isolationOf } from './isolation-level';
import { requestedPartition } from '../requested-topic';
import { mapInSlices } from '../map-in-slices';

type ListOffsetsRequest = RequestOf<typeof listOffsets>;
type Topic = ListOffsetsRequest['topics'][number];
type Partition = Topic['partitions'][number];
type PartitionResponse = ResponseInputOf<typeof listOffsets>['topics'][number]['partitions'][number];

/** The negative timestamps that request a special offset, each with the first version that supports it. */
const SPECIAL_TIMESTAMPS: ReadonlyMap<number, { readonly since: number; readonly spec: OffsetSpec }> = new Map([
  [-1, { since: 1, spec: 'latest' }],
  [-2, { since: 1, spec: 'earliest' }],
  [-3, { since: 7, spec: 'max-timestamp' }],
  [-4, { since: 8, spec: 'earliest-local' }],
  [-5, { since: 9, spec: 'latest-tiered' }],
  [-6, { since: 11, spec: 'earliest-pending-upload' }],
]);

/**
 * First version that supports OFFSET_NOT_AVAILABLE (KIP-207). Earlier versions get LEADER_NOT_AVAILABLE, which they
 * retry.
 */
const OFFSET_NOT_AVAILABLE_SINCE = 5;

/** ListOffsets: the first offset at or after a timestamp, or a special offset such as earliest or latest. */
export const listOffsetsApi: ApiHandler<typeof listOffsets> = {
  api: listOffsets,
  async handle(request, context) {
    const { broker, apiVersion } = context;
    const image = broker.image();
    const isolation = isolationOf(request.isolationLevel);
    const debugging = request.replicaId === DEBUGGING_REPLICA_ID && { isDebugging: true };
    // Before version 10 (KIP-1075), the timeout is 0.
    const deadlineMs = request.timeoutMs > 0 ? broker.platform.clock.monotonicMs() + request.timeoutMs : undefined;
    const responseOf = (query: OffsetQuery) =>
      new Promise<OffsetQueryResult | undefined>((resolve) =>
        broker.replicaManager.listOffsets([{ ...query, ...debugging, deadlineMs }], ([response]) => resolve(response)),
      );
    const topics = await mapInSlices(context, markDuplicates(request.topics), async ({ name, partitions }) => {
      const responses = await mapInSlices(
        context,
        partitions,
        async ([partitionIndex, partition]): Promise<PartitionResponse> => {
          if (partition === 'repeated') return errorResponse(partitionIndex, 'INVALID_REQUEST');
          if (!isolation.ok) return errorResponse(partitionIndex, isolation.error.code);
          const requested = offsetQuery(name, partition, image, apiVersion, isolation.value);
          if (!requested.ok) return errorResponse(partitionIndex, requested.error.code);
          return partitionResponse(partitionIndex, await responseOf(requested.value), apiVersion);
        },
      );
      return { name, partitions: responses };
    });
    return { topics };
  },
};

interface RequestedTopic {
  readonly name: string;
  readonly partitions: ReadonlyMap<number, Partition | 'repeated'>;
}

/** Groups the partitions by topic and marks duplicates, which are rejected because they are ambiguous. */
function markDuplicates(topics: readonly Topic[]): readonly RequestedTopic[] {
  const requested = new Map<string, Map<number, Partition | 'repeated'>>();
  for (const { name, partitions } of topics) {
    const known = requested.get(name) ?? new Map<number, Partition | 'repeated'>();
    requested.set(name, known);
    for (const partition of partitions) {
      const { partitionIndex } = partition;
      known.set(partitionIndex, known.has(partitionIndex) ? 'repeated' : partition);
    }
  }
  return [...requested].map(([name, partitions]) => ({ name, partitions }));
}

function offsetQuery(
  topic: string,
  partition: Partition,
  image: MetadataImage,
  version: number,
  isolation: OffsetQuery['isolation'],
): Result<OffsetQuery> {
  const { partitionIndex, timestamp, currentLeaderEpoch } = partition;
  const special = SPECIAL_TIMESTAMPS.get(timestamp);
  if (timestamp < 0 && (special === undefined || version < special.since)) {
    return failure('UNSUPPORTED_VERSION', `timestamp ${timestamp} is not supported in ListOffsets version ${version}`);
  }
  const found = requestedPartition(image, { name: topic }, partitionIndex);
  if (!found.ok) return found;
  return success({
    topicPartition: { topic: found.value.name, partition: partitionIndex },
    topicId: found.value.id,
    spec: special?.spec ?? timestamp,
    currentLeaderEpoch,
    isolation,
  });
}

function errorResponse(partitionIndex: number, error: ErrorName): PartitionResponse {
  return { partitionIndex, errorCode: errorCode(error) };
}

function partitionResponse(
  partitionIndex: number,
  response: OffsetQueryResult | undefined,
  version: number,
): PartitionResponse {
  if (response === undefined) return errorResponse(partitionIndex, 'UNKNOWN_SERVER_ERROR');
  const { timestamp, offset, leaderEpoch } = response;
  const isUnknown = response.error === 'OFFSET_NOT_AVAILABLE' && version < OFFSET_NOT_AVAILABLE_SINCE;
  const error = isUnknown ? 'LEADER_NOT_AVAILABLE' : response.error;
  return { partitionIndex, errorCode: errorCode(error), timestamp, offset, leaderEpoch };
}
