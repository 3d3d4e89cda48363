import { errorCode, errorName, failure, success, type Offset, type Result, type Uuid } from '@milena/model';
import {
  AdvanceLogStartsRequestSchema,
  AdvanceLogStartsResponseSchema,
  AppendBatchesRequestSchema,
  AppendBatchesResponseSchema,
  GetLogRangesRequestSchema,
  GetLogRangesResponseSchema,
  ReadBatchesRequestSchema,
  ReadBatchesResponseSchema,
} from '@milena/proto';
import { defineRpc } from '../old-rpc';
import { naturalFromWire, offsetFromWire, uuidFromWire } from '../wire-values';
import { partitionOffsetFromWire, partitionOffsetToWire, type PartitionOffset } from './partition-offset';

const SERVICE = 'broker.v1.BrokerRecordService';

/** The topic of a BrokerRecordService request, and the client whose ACLs and quotas apply to it. */
export interface TopicAccess {
  readonly topicId: Uuid;
  readonly principal: string;
  /** The client's address, as `host:port`. */
  readonly remoteAddress: string;
}

/** The response of a BrokerRecordService method: one result per partition, in the order of the request. */
export interface PartitionResults<Value> {
  readonly results: readonly Result<Value>[];
}

/** The readable offsets of a partition. */
export interface LogRange {
  readonly start: Offset;
  /** The high watermark, or the last stable offset for `readCommitted`. */
  readonly end: Offset;
  /** Offset of the first record at or after the requested timestamp; `end` if there is none or none was requested. */
  readonly atTimestamp: Offset;
}

/** Record batches of a partition, as they are stored. */
export interface StoredBatches {
  /** Complete batches. The first may start before the requested offset. */
  readonly batches: Buffer;
  /** The high watermark, or the last stable offset for `readCommitted`. */
  readonly end: Offset;
  /** The aborted transactions that overlap the batches; empty unless `readCommitted`. */
  readonly aborted: readonly { readonly producerId: number; readonly firstOffset: number }[];
}

interface GetLogRangesRequest {
  readonly access: TopicAccess;
  readonly partitions: readonly number[];
  readonly readCommitted: boolean;
  /** Milliseconds since the Unix epoch. */
  readonly timestamp: number | undefined;
}

interface AppendBatchesRequest {
  readonly access: TopicAccess;
  readonly batches: readonly { readonly partition: number; readonly batch: Buffer }[];
  readonly timeoutMs: number;
}

interface ReadBatchesRequest {
  readonly access: TopicAccess;
  readonly offsets: readonly PartitionOffset[];
  readonly readCommitted: boolean;
  readonly maxBytes: number;
}

interface AdvanceLogStartsRequest {
  readonly access: TopicAccess;
  readonly offsets: readonly PartitionOffset[];
  readonly validateOnly: boolean;
}

function accessFromWire(access: Readonly<Record<keyof TopicAccess, string>> | undefined): TopicAccess {
  const { topicId = '', principal = '', remoteAddress = '' } = access ?? {};
  return { topicId: uuidFromWire(topicId), principal, remoteAddress };
}

function bufferOf({ buffer, byteOffset, byteLength }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, byteLength);
}

function resultsToWire<Value, Wire>({ results }: PartitionResults<Value>, toWire: (value: Value) => Wire) {
  return {
    results: results.map((each) =>
      each.ok
        ? toWire(each.value)
        : { failure: { errorCode: errorCode(each.error.code), message: each.error.message } },
    ),
  };
}

function resultsFromWire<Wire extends { failure?: { errorCode: number; message: string } | undefined }, Value>(
  results: readonly Wire[],
  fromWire: (wire: Wire) => Value,
): PartitionResults<Value> {
  return {
    results: results.map((each) =>
      each.failure ? failure(errorName(each.failure.errorCode), each.failure.message) : success(fromWire(each)),
    ),
  };
}

/** Returns the readable offsets of partitions that a broker leads, and optionally looks up a timestamp in them. */
export const getLogRangesRpc = defineRpc(
  `${SERVICE}/GetLogRanges`,
  {
    schema: GetLogRangesRequestSchema,
    toWire: ({ partitions, timestamp, ...rest }: GetLogRangesRequest) => ({
      ...rest,
      partitions: [...partitions],
      ...(timestamp !== undefined && { timestamp: BigInt(timestamp) }),
    }),
    fromWire: ({ access, partitions, readCommitted, timestamp }): GetLogRangesRequest => ({
      access: accessFromWire(access),
      partitions: partitions.map((each) => naturalFromWire(each, 'partition')),
      readCommitted,
      timestamp: timestamp === undefined ? undefined : offsetFromWire(timestamp),
    }),
  },
  {
    schema: GetLogRangesResponseSchema,
    toWire: (response: PartitionResults<LogRange>) =>
      resultsToWire(response, ({ start, end, atTimestamp }) => ({
        start: BigInt(start),
        end: BigInt(end),
        atTimestamp: BigInt(atTimestamp),
      })),
    fromWire: ({ results }): PartitionResults<LogRange> =>
      resultsFromWire(results, ({ start, end, atTimestamp }) => ({
        start: offsetFromWire(start),
        end: offsetFromWire(end),
        atTimestamp: offsetFromWire(atTimestamp),
      })),
  },
);

/** Appends one batch per partition with acks=all. The result of a partition is the batch's base offset. */
export const appendBatchesRpc = defineRpc(
  `${SERVICE}/AppendBatches`,
  {
    schema: AppendBatchesRequestSchema,
    toWire: (request: AppendBatchesRequest) => ({ ...request, batches: [...request.batches] }),
    fromWire: ({ access, batches, timeoutMs }): AppendBatchesRequest => ({
      access: accessFromWire(access),
      batches: batches.map((each) => ({
        partition: naturalFromWire(each.partition, 'partition'),
        batch: bufferOf(each.batch),
      })),
      timeoutMs: naturalFromWire(timeoutMs, 'timeout'),
    }),
  },
  {
    schema: AppendBatchesResponseSchema,
    toWire: (response: PartitionResults<Offset>) => resultsToWire(response, (at) => ({ offset: BigInt(at) })),
    fromWire: ({ results }): PartitionResults<Offset> => resultsFromWire(results, (at) => offsetFromWire(at.offset)),
  },
);

/** Reads batches from partitions that a broker leads, without waiting for new records. */
export const readBatchesRpc = defineRpc(
  `${SERVICE}/ReadBatches`,
  {
    schema: ReadBatchesRequestSchema,
    toWire: (request: ReadBatchesRequest) => ({ ...request, offsets: request.offsets.map(partitionOffsetToWire) }),
    fromWire: ({ access, offsets, readCommitted, maxBytes }): ReadBatchesRequest => ({
      access: accessFromWire(access),
      offsets: offsets.map(partitionOffsetFromWire),
      readCommitted,
      maxBytes: naturalFromWire(maxBytes, 'max bytes'),
    }),
  },
  {
    schema: ReadBatchesResponseSchema,
    toWire: (response: PartitionResults<StoredBatches>) =>
      resultsToWire(response, ({ batches, end, aborted }) => ({
        batches,
        end: BigInt(end),
        aborted: aborted.map((each) => ({
          producerId: BigInt(each.producerId),
          firstOffset: BigInt(each.firstOffset),
        })),
      })),
    fromWire: ({ results }): PartitionResults<StoredBatches> =>
      resultsFromWire(results, ({ batches, end, aborted }) => ({
        batches: bufferOf(batches),
        end: offsetFromWire(end),
        aborted: aborted.map((each) => ({
          producerId: Number(each.producerId),
          firstOffset: Number(each.firstOffset),
        })),
      })),
  },
);

/** Deletes the records before the given offsets. The result of a partition is its new log start offset. */
export const advanceLogStartsRpc = defineRpc(
  `${SERVICE}/AdvanceLogStarts`,
  {
    schema: AdvanceLogStartsRequestSchema,
    toWire: (request: AdvanceLogStartsRequest) => ({ ...request, offsets: request.offsets.map(partitionOffsetToWire) }),
    fromWire: ({ access, offsets, validateOnly }): AdvanceLogStartsRequest => ({
      access: accessFromWire(access),
      offsets: offsets.map(partitionOffsetFromWire),
      validateOnly,
    }),
  },
  {
    schema: AdvanceLogStartsResponseSchema,
    toWire: (response: PartitionResults<Offset>) => resultsToWire(response, (at) => ({ offset: BigInt(at) })),
    fromWire: ({ results }): PartitionResults<Offset> => resultsFromWire(results, (at) => offsetFromWire(at.offset)),
  },
);
