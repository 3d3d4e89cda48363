export { errorCode, errorInfo, errorName, isErrorName, type ErrorName, type GrpcStatusName } from './error-code';
export { failure, success, type Failure, type Result } from './result';
export { idsText } from './ids-text';
export { invariant, InvariantViolation, unreachable } from './invariant';
export {
  addOffset,
  isSafeLong,
  LONG_MAX_TEXT,
  maxOffset,
  minOffset,
  NO_EPOCH,
  NO_NODE,
  NO_OFFSET,
  NO_PRODUCER_ID,
  NO_TIMESTAMP,
  offset,
  producerId,
  timestampMs,
  ZERO_OFFSET,
  type Int64,
  type Offset,
  type ProducerId,
  type TimestampMs,
} from './numbers';
export { isUuid, METADATA_TOPIC_ID, randomUuid, uuidFromBytes, uuidToBytes, ZERO_UUID, type Uuid } from './uuid';
export {
  compareTopicPartitions,
  METADATA_PARTITION,
  parseTopicPartition,
  selectPartitions,
  topicPartitionName,
  type TopicPartition,
} from './topic-partition';
export { isOffsetInRange, OFFSET_MAX } from './offset-range';
export { compareLogEnds, type OffsetAndEpoch } from './offset-and-epoch';
export { CLUSTER_ID_CHARACTERS_MAX, isClusterId } from './cluster-id';
export { MACHINE_ID_FORM } from './machine-id';
export { addressBytes } from './address-bytes';
export { isInRange, isRange } from './address-range';
export { endpointText, isLoopbackHost, parseEndpoint, parseReachableEndpoint, type Endpoint } from './endpoint';
export { exponentialBackoffMs, type Backoff } from './exponential-backoff';
export { TokenBucket, type TokenRate } from './token-bucket';
export {
  consumerLag,
  lagByTopic,
  missedRecords,
  partitionLag,
  totalLag,
  uncommittedPartitions,
  type GroupPosition,
} from './group-lag';
export { clampCommittedOffset, clampOffset, type ReadableOffsets } from './group-offsets';
export { checkOffsetReached, outOfRangeWarnings, type RequestedOffset } from './reset-offsets';
export { countLeading, countWhile } from './binary-search';
export { runAtOnce, runFirstStep, type Steps } from './steps';
export { KeyCounts } from './key-counts';
export { LruCache } from './lru-cache';
export {
  defaultListeners,
  PROCESS_ROLES,
  SERVICES,
  STATELESS_ROLES,
  type ProcessRole,
  type StatelessRole,
} from './services';
export { unknownGroupWarning } from './unknown-group-warning';
export { MILENA_VERSION } from './version';
export { isSameList } from './is-same-list';
export { LOG_LEVELS, parseLogLevel, type LogLevel } from './log-level';
export { parseQuantity, quantitySyntax, quantityText, unitOfKey, withoutUnit } from './quantity';
export { sizeText } from './size-text';
export { printable, printableLines, shellWord } from './untrusted-text';
export { inBatches } from './in-batches';
export { addToSet } from './add-to-set';
export { groupBy } from './group-by';
export { stringHashCode } from './string-hash-code';
export { groupPartition } from './coordinator/group-partition';
export type { KeyedBytes, LogEntry, TransactionEnd } from './coordinator/log-entry';
export type { ProducerIdentity } from './coordinator/producer-identity';
export { groupWriteError, offsetWriteError } from './coordinator/write-errors';
export type { TopicPartitions } from './topic-partitions';
export { BROKERS_DIRECTORY } from './brokers-directory';
export { meetsMinIsr, type MachineLookup } from './meets-min-isr';
export {
  ANY_RECORD_NAME,
  prefixedSchemaGuid,
  prefixedSchemaId,
  SCHEMA_GUID_PREFIX_BYTES,
  SCHEMA_ID_HEADERS,
  SCHEMA_ID_PREFIX_BYTES,
  SCHEMA_IMPORTS_MAX,
  SCHEMA_TYPES,
  schemaGuidText,
  SEARCHED_HEADERS_MAX,
  type RecordPart,
  type DecodedPayload,
  type Incompatibility,
  type ResolvedSchema,
  type SchemaForms,
  type SchemaKeys,
  verbatimForms,
  type SchemaIdOrGuid,
  type SchemaImport,
  type SchemaReference,
  type SchemaType,
} from './schema';
export {
  emptyRemoteLog,
  REMOTE_LOG_VERSION_STEP,
  hasRemoteRecords,
  type RemoteLogState,
  type ReportedLocalStarts,
} from './remote-log-state';
export { configBoolean } from './config-boolean';
