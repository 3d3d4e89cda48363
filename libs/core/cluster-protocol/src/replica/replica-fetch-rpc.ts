import { create, toBinary } from '@bufbuild/protobuf';
import { MalformedInput, type LazyBytes } from '@milena/bytes';
import { errorCode, errorName, offset, producerId, ZERO_OFFSET, type Offset, type Uuid } from '@milena/model';
import { ReplicaService, TracedBatchSchema } from '@milena/proto/replica/replica';
import type {
  ReplicaFetchPartition,
  ReplicaFetchRequest,
  ReplicaFetchResponse,
  ReplicaFetchResult,
  StalledReplica,
  TracedBatch,
} from '@milena/replication';
import { decodeMessage, uuidFromWire } from '../wire-values';
import { methodPath } from '../rpc';
import { FieldReader } from './field-reader';
import { FieldWriter } from './field-writer';

/** Tag of `bytes records = 4` in FetchResponse: field number 4, wire type 2 (length-delimited). */
const RECORDS_TAG = (4 << 3) | 2;
/** The tag, and the length as a varint that is padded to five bytes. */
const RECORDS_POSITION = 6;
const NO_RECORDS = Buffer.alloc(0);
const INT64_MAX = Number.MAX_SAFE_INTEGER;

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };

/**
 * The Fetch RPC of partition followers. Requests and responses alternate on one stream, in order. Decoders throw
 * MalformedInput. Decoded records are views into the received bytes.
 *
 * The messages of replica.proto are encoded by hand, because the generated codec took a tenth of a replicating broker's
 * CPU. The spec compares both codecs on every field.
 */
export const replicaFetchRpc = {
  method: methodPath(ReplicaService.method.fetch),

  /** The position in an encoded response at which the records of its partitions follow one another. */
  recordsPosition: RECORDS_POSITION,

  encodeRequest(request: ReplicaFetchRequest): Uint8Array {
    const writer = new FieldWriter();
    writer.string(1, request.clusterId);
    writer.natural(2, request.replicaId);
    writer.natural(3, request.brokerEpoch);
    writer.natural(4, request.maxWaitMs);
    writer.natural(5, request.minBytes);
    writer.natural(6, request.maxBytes);
    writeTopics(writer, 7, request.partitions, writePosition);
    writer.natural(9, Number(request.isIncremental));
    for (const traceparent of request.clientTraceparents ?? []) writer.string(10, traceparent);
    for (const replica of request.stalledReplicas ?? []) writeStalledReplica(writer, replica);
    return writer.finish();
  },

  decodeRequest(bytes: Uint8Array): ReplicaFetchRequest {
    const partitions: ReplicaFetchPartition[] = [];
    let traceparents: string[] | undefined;
    let stalled: StalledReplica[] | undefined;
    const request: Mutable<ReplicaFetchRequest> = {
      clusterId: '',
      replicaId: 0,
      brokerEpoch: ZERO_OFFSET,
      maxWaitMs: 0,
      minBytes: 0,
      maxBytes: 0,
      isIncremental: false,
      partitions,
      stalledReplicas: undefined,
      clientTraceparents: undefined,
    };
    for (const reader = FieldReader.of(bytes); reader.next();) {
      const { field } = reader;
      if (field === 1) request.clusterId = reader.string();
      else if (field === 2) request.replicaId = reader.natural();
      else if (field === 3) request.brokerEpoch = readOffset(reader);
      else if (field === 4) request.maxWaitMs = reader.natural();
      else if (field === 5) request.minBytes = reader.natural();
      else if (field === 6) request.maxBytes = reader.natural();
      else if (field === 7)
        readTopic(reader.message(), (each, topicId) => partitions.push(readPosition(each, topicId)));
      else if (field === 9) request.isIncremental = reader.natural() !== 0;
      else if (field === 10) (traceparents ??= []).push(reader.string());
      else if (field === 11) (stalled ??= []).push(readStalledReplica(reader.message()));
      else reader.skip();
    }
    request.stalledReplicas = stalled;
    request.clientTraceparents = traceparents;
    return request;
  },

  /** Encodes a response into a buffer from `allocate`. Records that are already in their place there are not copied. */
  encodeResponse(
    response: ReplicaFetchResponse,
    allocate = (bytes: number): Buffer => Buffer.allocUnsafe(bytes),
  ): Uint8Array {
    const fields = encodeResponseFields(response);
    const recordBytes = recordBytesOf(response);
    if (recordBytes === 0) return fields;
    const message = allocate(RECORDS_POSITION + recordBytes + fields.length);
    writeRecordsPrefix(message, recordBytes);
    let position = RECORDS_POSITION;
    for (const { records } of response.partitions) {
      // This is a memmove, which returns at once if source and target are the same.
      if (records.length > 0) message.set(records, position);
      position += records.length;
    }
    message.set(fields, position);
    return message;
  },

  /** Encodes a response whose records need not be in memory. The message is the concatenation of the parts. */
  encodeResponseParts(response: ReplicaFetchResponse<Buffer | LazyBytes>): readonly (Uint8Array | LazyBytes)[] {
    const prefix = Buffer.allocUnsafe(RECORDS_POSITION);
    writeRecordsPrefix(prefix, recordBytesOf(response));
    const records = response.partitions.map((result) => result.records).filter(({ length }) => length > 0);
    return [prefix, ...records, encodeResponseFields(response)];
  },

  decodeResponse(bytes: Uint8Array): ReplicaFetchResponse {
    const partitions: ReplicaFetchResult[] = [];
    const topics: FieldReader[] = [];
    let records: Buffer = NO_RECORDS;
    let traced: TracedBatch[] | undefined;
    const response: Mutable<ReplicaFetchResponse> = {
      error: 'NONE',
      errorMessage: '',
      keepsPositions: false,
      partitions,
      tracedBatches: undefined,
    };
    for (const reader = FieldReader.of(bytes); reader.next();) {
      const { field } = reader;
      if (field === 1) response.error = errorName(reader.signed());
      else if (field === 2) response.errorMessage = reader.string();
      else if (field === 3) topics.push(reader.message());
      else if (field === 4) records = reader.bytes();
      else if (field === 5) response.keepsPositions = reader.natural() !== 0;
      else if (field === 6) (traced ??= []).push(decodeTracedBatch(reader.bytes()));
      else reader.skip();
    }
    response.tracedBatches = traced;
    let end = 0;
    const take = (length: number): Buffer => (length === 0 ? NO_RECORDS : records.subarray(end, (end += length)));
    for (const topic of topics) readTopic(topic, (each, topicId) => partitions.push(readResult(each, topicId, take)));
    if (end !== records.length)
      throw new MalformedInput(
        `the partitions declare ${end} bytes of records, but the response has ${records.length}`,
      );
    return response;
  },
};

function recordBytesOf({ partitions }: ReplicaFetchResponse<Buffer | LazyBytes>): number {
  let bytes = 0;
  for (const { records } of partitions) bytes += records.length;
  return bytes;
}

function writeRecordsPrefix(message: Buffer, recordBytes: number): void {
  message[0] = RECORDS_TAG;
  for (let at = 1, rest = recordBytes; at < RECORDS_POSITION; at += 1, rest >>>= 7)
    message[at] = (rest & 0x7f) | (at < RECORDS_POSITION - 1 ? 0x80 : 0);
}

/** Encodes all of a response but its records. */
function encodeResponseFields(response: ReplicaFetchResponse<Buffer | LazyBytes>): Uint8Array {
  const writer = new FieldWriter();
  writer.signed(1, errorCode(response.error));
  if (response.errorMessage !== '') writer.string(2, response.errorMessage);
  writeTopics(writer, 3, response.partitions, writeResult);
  writer.natural(5, Number(response.keepsPositions));
  for (const batch of response.tracedBatches ?? []) writer.bytes(6, encodeTracedBatch(batch));
  return writer.finish();
}

/** Writes FetchTopic or FetchTopicResult messages: one for each run of partitions of the same topic. */
function writeTopics<Item extends { readonly topicId: Uuid }>(
  writer: FieldWriter,
  field: number,
  items: readonly Item[],
  write: (writer: FieldWriter, item: Item) => void,
): void {
  let topicStart = 0;
  items.forEach((item, index) => {
    if (index === 0 || item.topicId !== items[index - 1]?.topicId) {
      topicStart = writer.begin(field);
      writer.string(1, item.topicId);
    }
    const start = writer.begin(2);
    write(writer, item);
    writer.end(start);
    writer.end(topicStart);
  });
}

/** Reads a FetchTopic or FetchTopicResult, whose id may follow its partitions. */
function readTopic(reader: FieldReader, onPartition: (partition: FieldReader, topicId: Uuid) => void): void {
  let id = '';
  const partitions: FieldReader[] = [];
  while (reader.next()) {
    if (reader.field === 1) id = reader.string();
    else if (reader.field === 2) partitions.push(reader.message());
    else reader.skip();
  }
  const topicId = uuidFromWire(id);
  for (const partition of partitions) onPartition(partition, topicId);
}

function readOffset(reader: FieldReader): Offset {
  return offset(reader.natural(INT64_MAX));
}

function writePosition(writer: FieldWriter, position: ReplicaFetchPartition): void {
  writer.natural(1, position.partition);
  writer.natural(2, position.fetchOffset);
  writer.signed(3, position.currentLeaderEpoch);
  writer.signed(4, position.lastFetchedEpoch);
  writer.natural(5, position.logStartOffset);
  writer.natural(6, position.maxBytes);
  writer.natural(7, position.cleanOffset);
  if (position.localLogStartOffset !== undefined) writer.natural(8, position.localLogStartOffset);
}

function readPosition(reader: FieldReader, topicId: Uuid): ReplicaFetchPartition {
  const position: Mutable<ReplicaFetchPartition> = {
    topicId,
    partition: 0,
    fetchOffset: ZERO_OFFSET,
    currentLeaderEpoch: 0,
    lastFetchedEpoch: 0,
    logStartOffset: ZERO_OFFSET,
    cleanOffset: ZERO_OFFSET,
    localLogStartOffset: undefined,
    maxBytes: 0,
  };
  while (reader.next()) {
    const { field } = reader;
    if (field === 1) position.partition = reader.natural();
    else if (field === 2) position.fetchOffset = readOffset(reader);
    else if (field === 3) position.currentLeaderEpoch = reader.naturalOrNone();
    else if (field === 4) position.lastFetchedEpoch = reader.naturalOrNone();
    else if (field === 5) position.logStartOffset = readOffset(reader);
    else if (field === 6) position.maxBytes = reader.natural();
    else if (field === 7) position.cleanOffset = readOffset(reader);
    else if (field === 8) position.localLogStartOffset = readOffset(reader);
    else reader.skip();
  }
  return position;
}

function writeStalledReplica(writer: FieldWriter, { topicId, partition }: StalledReplica): void {
  const start = writer.begin(11);
  writer.string(1, topicId);
  writer.natural(2, partition);
  writer.end(start);
}

function readStalledReplica(reader: FieldReader): StalledReplica {
  let id = '';
  let partition = 0;
  while (reader.next()) {
    if (reader.field === 1) id = reader.string();
    else if (reader.field === 2) partition = reader.natural();
    else reader.skip();
  }
  return { topicId: uuidFromWire(id), partition };
}

function writeResult(writer: FieldWriter, result: ReplicaFetchResult<Buffer | LazyBytes>): void {
  const { divergingEpoch, currentLeader, firstNewProducerId } = result;
  writer.natural(1, result.partition);
  if (result.error !== 'NONE') writer.signed(2, errorCode(result.error));
  writer.signed(3, result.highWatermark);
  writer.signed(4, result.logStartOffset);
  if (divergingEpoch !== undefined) writePair(writer, 5, [divergingEpoch.epoch, divergingEpoch.endOffset]);
  writer.natural(6, result.records.length);
  if (currentLeader !== undefined) writePair(writer, 7, [currentLeader.leaderId, currentLeader.leaderEpoch]);
  writer.signed(8, result.logEndOffset);
  writer.natural(9, result.minCleanOffset);
  writer.natural(10, result.purgeOffset);
  if (firstNewProducerId !== undefined) writer.natural(11, firstNewProducerId);
}

/** `takeRecords` returns the next bytes of the response's records. */
function readResult(reader: FieldReader, topicId: Uuid, takeRecords: (length: number) => Buffer): ReplicaFetchResult {
  let recordsLength = 0;
  const result: Mutable<ReplicaFetchResult> = {
    topicId,
    partition: 0,
    error: 'NONE',
    highWatermark: 0,
    logStartOffset: 0,
    logEndOffset: 0,
    minCleanOffset: ZERO_OFFSET,
    purgeOffset: ZERO_OFFSET,
    firstNewProducerId: undefined,
    records: NO_RECORDS,
  };
  while (reader.next()) {
    const { field } = reader;
    if (field === 1) result.partition = reader.natural();
    else if (field === 2) result.error = errorName(reader.signed());
    else if (field === 3) result.highWatermark = reader.naturalOrNone(INT64_MAX);
    else if (field === 4) result.logStartOffset = reader.naturalOrNone(INT64_MAX);
    else if (field === 5) {
      const [epoch, endOffset] = readPair(reader.message(), INT64_MAX);
      result.divergingEpoch = { epoch, endOffset };
    } else if (field === 6) recordsLength = reader.natural();
    else if (field === 7) {
      const [leaderId, leaderEpoch] = readPair(reader.message());
      result.currentLeader = { leaderId, leaderEpoch };
    } else if (field === 8) result.logEndOffset = reader.naturalOrNone(INT64_MAX);
    else if (field === 9) result.minCleanOffset = readOffset(reader);
    else if (field === 10) result.purgeOffset = readOffset(reader);
    else if (field === 11) result.firstNewProducerId = producerId(readOffset(reader));
    else reader.skip();
  }
  result.records = takeRecords(recordsLength);
  return result;
}

/** Writes an EpochEndOffset or a LeaderIdAndEpoch. */
function writePair(writer: FieldWriter, field: number, [first, second]: readonly [number, number]): void {
  const start = writer.begin(field);
  writer.signed(1, first);
  writer.signed(2, second);
  writer.end(start);
}

function readPair(reader: FieldReader, secondMax?: number): readonly [number, number] {
  const pair: [number, number] = [0, 0];
  while (reader.next()) {
    if (reader.field === 1) pair[0] = reader.naturalOrNone();
    else if (reader.field === 2) pair[1] = reader.naturalOrNone(secondMax);
    else reader.skip();
  }
  return pair;
}

function encodeTracedBatch({
  traceparent,
  topicId,
  partition,
  baseOffset,
  parkedMs,
  startMs,
}: TracedBatch): Uint8Array {
  const fields = { traceparent, topicId, index: partition, baseOffset: BigInt(baseOffset), parkedMs, startMs };
  return toBinary(TracedBatchSchema, create(TracedBatchSchema, fields));
}

function decodeTracedBatch(bytes: Uint8Array): TracedBatch {
  const { traceparent, topicId, index, baseOffset, parkedMs, startMs } = decodeMessage(TracedBatchSchema, bytes);
  return { traceparent, topicId: topicId as Uuid, partition: index, baseOffset: Number(baseOffset), parkedMs, startMs };
}
