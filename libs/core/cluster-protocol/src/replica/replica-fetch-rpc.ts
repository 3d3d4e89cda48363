import { create, toBinary, type MessageShape } from '@bufbuild/protobuf';
import { MalformedInput } from '@milena/bytes';
import { errorCode, errorName, producerId, type Uuid } from '@milena/model';
import {
  ReplicaService,
  type FetchPartition,
  type FetchPartitionResult,
  FetchRequestSchema as ReplicaFetchRequestSchema,
  FetchResponseSchema as ReplicaFetchResponseSchema,
} from '@milena/proto/replica/replica';
import type {
  ReplicaFetchPartition,
  ReplicaFetchRequest,
  ReplicaFetchResponse,
  ReplicaFetchResult,
  TracedBatch,
} from '@milena/replication';
import {
  decodeMessage,
  naturalFromWire,
  naturalOrNoneFromWire,
  offsetFromWire,
  offsetOrNoneFromWire,
  uuidFromWire,
} from '../wire-values';
import { methodPath } from '../rpc';
import { groupByTopic } from './group-by-topic';

/** Tag of `bytes records = 4` in FetchResponse: field number 4, wire type 2 (length-delimited). */
const RECORDS_TAG = (4 << 3) | 2;
const NO_RECORDS = Buffer.alloc(0);

/**
 * The Fetch RPC of partition followers. Requests and responses alternate on one stream, in order. Decoders throw
 * MalformedInput. Decoded records are views into the received bytes.
 */
export const replicaFetchRpc = {
  method: methodPath(ReplicaService.method.fetch),

  encodeRequest(request: ReplicaFetchRequest): Uint8Array {
    const { clusterId, replicaId, brokerEpoch, maxWaitMs, minBytes, maxBytes, partitions } = request;
    const message = create(ReplicaFetchRequestSchema, {
      clusterId,
      replicaId,
      brokerEpoch: BigInt(brokerEpoch),
      maxWaitMs,
      minBytes,
      maxBytes,
      incremental: request.isIncremental,
      clientTraceparents: [...(request.clientTraceparents ?? [])],
      topics: groupByTopic(partitions, partitionToWire),
    });
    return toBinary(ReplicaFetchRequestSchema, message);
  },

  decodeRequest(bytes: Uint8Array): ReplicaFetchRequest {
    const message = decodeMessage(ReplicaFetchRequestSchema, bytes);
    return {
      clusterId: message.clusterId,
      replicaId: naturalFromWire(message.replicaId, 'replica id'),
      brokerEpoch: offsetFromWire(message.brokerEpoch),
      maxWaitMs: naturalFromWire(message.maxWaitMs, 'wait'),
      minBytes: naturalFromWire(message.minBytes, 'min bytes'),
      maxBytes: naturalFromWire(message.maxBytes, 'max bytes'),
      isIncremental: message.incremental,
      partitions: message.topics.flatMap(({ topicId, partitions }) =>
        partitions.map((partition) => partitionFromWire(topicId, partition)),
      ),
      clientTraceparents: message.clientTraceparents.length === 0 ? undefined : message.clientTraceparents,
    };
  },

  /** Encodes a response and copies the records only once. The generated encoder would copy them twice. */
  encodeResponse(
    response: ReplicaFetchResponse,
    allocate = (bytes: number): Buffer => Buffer.allocUnsafe(bytes),
  ): Uint8Array {
    const head = toBinary(
      ReplicaFetchResponseSchema,
      create(ReplicaFetchResponseSchema, {
        errorCode: errorCode(response.error),
        errorMessage: response.errorMessage,
        keepsPositions: response.keepsPositions,
        topics: groupByTopic(response.partitions, resultToWire),
        tracedBatches: response.tracedBatches?.map(tracedBatchToWire) ?? [],
      }),
    );
    const recordBytes = response.partitions.reduce((sum, { records }) => sum + records.length, 0);
    if (recordBytes === 0) return head;
    const prefix = lengthPrefix(recordBytes);
    const message = allocate(head.length + prefix.length + recordBytes);
    message.set(head);
    message.set(prefix, head.length);
    let position = head.length + prefix.length;
    for (const { records } of response.partitions) {
      message.set(records, position);
      position += records.length;
    }
    return message;
  },

  decodeResponse(bytes: Uint8Array): ReplicaFetchResponse {
    const message = decodeMessage(ReplicaFetchResponseSchema, bytes);
    const { records } = message;
    const all = Buffer.from(records.buffer, records.byteOffset, records.length);
    let position = 0;
    const partitions = message.topics.flatMap(({ topicId, partitions: results }) =>
      results.map((result) => {
        const end = position + naturalFromWire(result.recordsLength, 'length of records');
        if (end > all.length)
          throw new MalformedInput(
            `the partitions declare ${end} bytes of records, but the response has ${all.length}`,
          );
        const part = end === position ? NO_RECORDS : all.subarray(position, end);
        position = end;
        return resultFromWire(topicId, result, part);
      }),
    );
    if (position !== all.length)
      throw new MalformedInput(`${all.length - position} bytes of records belong to no partition`);
    const { errorMessage, keepsPositions } = message;
    const tracedBatches =
      message.tracedBatches.length === 0 ? undefined : message.tracedBatches.map(tracedBatchFromWire);
    return { error: errorName(message.errorCode), errorMessage, keepsPositions, partitions, tracedBatches };
  },
};

function partitionToWire(partition: ReplicaFetchPartition) {
  return {
    index: partition.partition,
    fetchOffset: BigInt(partition.fetchOffset),
    currentLeaderEpoch: partition.currentLeaderEpoch,
    lastFetchedEpoch: partition.lastFetchedEpoch,
    logStartOffset: BigInt(partition.logStartOffset),
    cleanOffset: BigInt(partition.cleanOffset),
    maxBytes: partition.maxBytes,
  };
}

function partitionFromWire(topicId: string, message: FetchPartition): ReplicaFetchPartition {
  return {
    topicId: uuidFromWire(topicId),
    partition: naturalFromWire(message.index, 'partition'),
    fetchOffset: offsetFromWire(message.fetchOffset),
    currentLeaderEpoch: naturalOrNoneFromWire(message.currentLeaderEpoch, 'leader epoch'),
    lastFetchedEpoch: naturalOrNoneFromWire(message.lastFetchedEpoch, 'fetched epoch'),
    logStartOffset: offsetFromWire(message.logStartOffset),
    cleanOffset: offsetFromWire(message.cleanOffset),
    maxBytes: naturalFromWire(message.maxBytes, 'max bytes'),
  };
}

function resultToWire(result: ReplicaFetchResult) {
  const { divergingEpoch, currentLeader, firstNewProducerId } = result;
  return {
    index: result.partition,
    errorCode: errorCode(result.error),
    highWatermark: BigInt(result.highWatermark),
    logStartOffset: BigInt(result.logStartOffset),
    logEndOffset: BigInt(result.logEndOffset),
    minCleanOffset: BigInt(result.minCleanOffset),
    purgeOffset: BigInt(result.purgeOffset),
    recordsLength: result.records.length,
    ...(firstNewProducerId === undefined ? {} : { firstNewProducerId: BigInt(firstNewProducerId) }),
    ...(divergingEpoch === undefined
      ? {}
      : { divergingEpoch: { epoch: divergingEpoch.epoch, endOffset: BigInt(divergingEpoch.endOffset) } }),
    ...(currentLeader === undefined ? {} : { currentLeader }),
  };
}

function resultFromWire(topicId: string, message: FetchPartitionResult, records: Buffer): ReplicaFetchResult {
  const { divergingEpoch, currentLeader, firstNewProducerId } = message;
  return {
    topicId: uuidFromWire(topicId),
    partition: naturalFromWire(message.index, 'partition'),
    error: errorName(message.errorCode),
    highWatermark: offsetOrNoneFromWire(message.highWatermark),
    logStartOffset: offsetOrNoneFromWire(message.logStartOffset),
    logEndOffset: offsetOrNoneFromWire(message.logEndOffset),
    minCleanOffset: offsetFromWire(message.minCleanOffset),
    purgeOffset: offsetFromWire(message.purgeOffset),
    records,
    ...(firstNewProducerId === undefined ? {} : { firstNewProducerId: producerId(offsetFromWire(firstNewProducerId)) }),
    ...(divergingEpoch === undefined
      ? {}
      : {
          divergingEpoch: {
            epoch: naturalOrNoneFromWire(divergingEpoch.epoch, 'epoch'),
            endOffset: offsetOrNoneFromWire(divergingEpoch.endOffset),
          },
        }),
    ...(currentLeader === undefined
      ? {}
      : {
          currentLeader: {
            leaderId: naturalOrNoneFromWire(currentLeader.leaderId, 'leader id'),
            leaderEpoch: naturalOrNoneFromWire(currentLeader.leaderEpoch, 'leader epoch'),
          },
        }),
  };
}

function tracedBatchToWire({ traceparent, topicId, partition, baseOffset, parkedMs, startMs }: TracedBatch) {
  return { traceparent, topicId, index: partition, baseOffset: BigInt(baseOffset), parkedMs, startMs };
}

function tracedBatchFromWire(
  message: MessageShape<typeof ReplicaFetchResponseSchema>['tracedBatches'][number],
): TracedBatch {
  const { traceparent, topicId, index, baseOffset, parkedMs, startMs } = message;
  return { traceparent, topicId: topicId as Uuid, partition: index, baseOffset: Number(baseOffset), parkedMs, startMs };
}

function lengthPrefix(length: number): Uint8Array {
  const prefix = [RECORDS_TAG];
  let rest = length;
  for (; rest > 0x7f; rest >>>= 7) prefix.push((rest & 0x7f) | 0x80);
  prefix.push(rest);
  return Uint8Array.from(prefix);
}
