export { BackgroundTask, type TaskPlatform } from './background-task';
export { callIdInSeries, isCallId, parseCallId, type CallSequence } from './call-id';
export type { Cipher } from './cipher';
export type { Clock } from './clock';
export { DeadlineTimer } from './deadline-timer';
export { createPauseGrace, DEFAULT_PAUSE_GRACE, type PauseGrace } from './pause-grace';
export { pause, sleep, type Timer, type Timers } from './timers';
export type { Random } from './random';
export type { CompressionCodec, Compressor, DecompressionFailure, InlineDecompression } from './compressor';
export { DiskError, type Disk, type DiskFile, type DiskLock, type DiskSpace, type OpenOptions } from './disk';
export { FilePool } from './file-pool';
export type { CachedFile } from './cached-file';
export type { PageCache } from './page-cache';
export { limitOpenFiles } from './limit-open-files';
export {
  applyChange,
  HELD_WRITE_BYTES_MAX,
  type BatchOutcome,
  type DiskChange,
  type DiskPlatform,
  type DiskWrite,
  type DiskWriter,
  type FileSlot,
  type FileStatus,
  type QueueProgress,
} from './disk-writer';
export { sameThreadWriter } from './same-thread-writer';
export {
  MAX_RANGE_ENTRIES,
  StateStoreError,
  type StateChange,
  type StateEntry,
  type StateRange,
  type StateStore,
  type StateStores,
} from './state-store';
export type {
  CallContext,
  CallOptions,
  CallOrigin,
  Channel,
  ChannelFailure,
  ChannelFailureReason,
  ChannelStream,
  Connector,
  ServiceHost,
  StreamAcceptor,
  StreamHandlers,
  UnaryHandler,
  UnaryOutcome,
} from './channel';
export { statusOf } from './channel';
export { callAndClose } from './call-and-close';
export type { PacketConnection, PacketConnector, PacketHandlers } from './packet-connector';
export { silentLogger, type Logger } from './logger';
export { RateLimitedWarning } from './rate-limited-warning';
export { ConcurrencyLimiter } from './concurrency-limiter';
export { KeyedMutex } from './keyed-mutex';
export { SerialQueue } from './serial-queue';
export { SharedLimit } from './shared-limit';
export { Waiters } from './waiters';
export { longPollStartMs } from './long-poll-start';
export { incomingTrace, startRpcSpan, withClientSpan } from './rpc-span';
export { clipAttribute, noTracer, type Span, type SpanAttributes, type TraceContext, type Tracer } from './tracer';
export {
  noMeter,
  type Counter,
  type Distribution,
  type Meter,
  type MetricLabels,
  type MetricSample,
  type ReadMetric,
} from './meter';
export type { Platform } from './platform';
export { BatchingSender } from './batching-sender';
export { forEachConcurrently } from './for-each-concurrently';
export { BoundedQueue } from './bounded-queue';
export { ONLY_TURN, RequestPipeline, type Turn } from './request-pipeline';
export { runInSlices, TimeSlicer } from './time-slicer';
export type { PayloadOptions, SchemaEngine, SharedSchemaEngine } from './schema-engine';
export type { FoundSchema, SchemaLocator, SchemaSource, SharedSchemaSource } from './schema-source';
export type { ByteRange, ObjectBody, ObjectPage, ObjectStore, StoreErrorKind, StoreResult } from './object-store';
export { isObjectKey, OBJECT_KEYS_MAX } from './object-store';
