import { MalformedInput } from '@milena/bytes';
import { mirrorMechanismFromWire } from '@milena/metadata';
import { isErrorName, parseLogLevel, type ErrorName, type Int64, type LogLevel } from '@milena/model';
import { offsetFromWire, offsetOrNoneFromWire, uuidFromWire } from '../wire-values';

/** Limit on the joined roles of a node, because a controller retains them. */
const ROLES_CHARACTERS_MAX = 256;

/** Reads a number that may be negative, or beyond the safe integers, where it is rounded. */
const anyNumber = (value: number | bigint): number => Number(value);

/** A client may commit any offset from 0 to 2^63 - 1. */
const committedOffset = (value: bigint): Int64 => (value > Number.MAX_SAFE_INTEGER ? value : offsetFromWire(value));

const buffer = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);

function logLevel(text: string): LogLevel {
  const level = parseLogLevel(text);
  if (level === undefined) throw new MalformedInput('unknown log level');
  return level;
}

function kafkaError(name: string): ErrorName {
  return isErrorName(name) ? name : 'UNKNOWN_SERVER_ERROR';
}

function roles(names: readonly string[]): readonly string[] {
  if (names.join().length > ROLES_CHARACTERS_MAX) throw new MalformedInput('too many roles');
  return names;
}

/**
 * The fields that the default rules of `Plain` do not fit, by message. A reader validates the decoded value, and its
 * return type is the field's type. The reader of a repeated field is called once, with the list.
 */
export const FIELD_READERS = {
  'milena.broker.v1.AbortedTransaction': { producerId: anyNumber },
  'milena.broker.v1.BatchChecksum': { leaderEpoch: anyNumber },
  'milena.broker.v1.CommitMirrorOffsetsRequest': { linkId: uuidFromWire },
  'milena.broker.v1.CommitMirrorOffsetsResponse.Group': { error: kafkaError },
  'milena.broker.v1.CoordinatedTransaction': {
    producerId: anyNumber,
    producerEpoch: anyNumber,
    timeoutMs: anyNumber,
    startedMs: anyNumber,
  },
  'milena.broker.v1.DiscardCorruptRecordsRequest': { topicId: uuidFromWire },
  'milena.broker.v1.GroupOffset': { offset: committedOffset },
  'milena.broker.v1.ListProducersRequest': { after: anyNumber },
  'milena.broker.v1.ListTransactionsRequest': {
    producerIds: (ids: readonly bigint[]): readonly number[] => ids.map(anyNumber),
    durationMs: anyNumber,
  },
  // Some network file systems report 8 EiB.
  'milena.broker.v1.LogDirectory': { totalBytes: anyNumber, freeBytes: anyNumber },
  'milena.broker.v1.LogOffset': { offset: offsetFromWire },
  'milena.broker.v1.LogRange': { start: offsetFromWire, end: offsetFromWire, atTimestamp: offsetFromWire },
  'milena.broker.v1.MirrorGroupOffsets.Offset': { topicId: uuidFromWire },
  'milena.broker.v1.PartitionBatch': { batch: buffer },
  'milena.broker.v1.PartitionOffset': { offset: offsetFromWire },
  'milena.broker.v1.PartitionProducer': {
    producerId: anyNumber,
    producerEpoch: anyNumber,
    lastSequence: anyNumber,
    lastTimestamp: anyNumber,
    coordinatorEpoch: anyNumber,
    transactionStartOffset: offsetOrNoneFromWire,
  },
  'milena.broker.v1.ReadChecksumsRequest': { topicId: uuidFromWire, startOffset: offsetFromWire },
  'milena.broker.v1.ReplicaLog': {
    logStartOffset: offsetFromWire,
    logEndOffset: offsetFromWire,
    highWatermark: offsetFromWire,
  },
  'milena.broker.v1.StoredBatches': { batches: buffer },
  'milena.broker.v1.TopicAccess': { topicId: uuidFromWire },
  'milena.broker.v1.VerifyMirrorPartitionRequest': { topicId: uuidFromWire },
  'milena.controller.v1.AttachedNode': { roles },
  'milena.metadata.v1.MirrorConnection.Sasl': { mechanism: mirrorMechanismFromWire },
  'milena.node.v1.CallNodeRequest': { nodeId: anyNumber },
  'milena.node.v1.CertificateExpiry': { expiresMs: anyNumber },
  'milena.node.v1.GetNodeResponse': { nodeId: anyNumber },
  'milena.node.v1.SetLogLevelRequest': { logLevel },
};

/** The names of the message-typed fields that may be unset. */
export const OPTIONAL_FIELDS = [
  'after',
  'failure',
  'node',
  'preflight',
  'sasl',
  'storedConnection',
  'tls',
  'viewer',
] as const;
