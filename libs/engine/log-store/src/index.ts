export { DEFAULT_LOG_CONFIG, type LogConfig } from './base/log-config';
export type {
  FailedFetch,
  FetchedRecords,
  LogAppend,
  LogFetch,
  LogRead,
  LogReadResult,
  ReadyFetch,
  TimestampedOffset,
} from './state/partition-log-types';
export type { CleanablePart } from './compaction/cleanable-part';
export type { Compaction } from './compaction/compaction-request';
export type { AbortedTransaction } from './segments/transaction-index';
export { awaitFetch, fetchResult, type DeferredFetch, type FetchAttempt } from './reads/fetch-records';
export { openPartitionLog } from './log/open-partition-log';
export type { RecoveryRules } from './base/recovery-rules';
export type { LogDirectory, LogDirectoryOptions } from './directory/log-directory';
export type { CheckpointedOffset } from './checkpoints/offset-checkpoint';
export type { MissingRecords } from './checkpoints/missing-records';
export { openLogDirectory } from './directory/open-log-directory';
export { readSmallFile, readTextFile, replaceFile } from './checkpoints/small-file';
export { CLEAN_SHUTDOWN_FILE, writeCleanShutdown } from './checkpoints/clean-shutdown-file';
export { parseLeaderEpochCheckpoint } from './checkpoints/leader-epoch-checkpoint';
export { scanHeaders } from './segments/batch-scan';
export {
  awaitSteps,
  peekSteps,
  readAtStartup,
  readBytes,
  runSteps,
  unlessStale,
  type ReadSteps,
} from './base/read-steps';
export type { PartitionLog } from './log/partition-log';
export type { CorruptRange } from './segments/corrupt-range';
export type { DiscardedRange } from './integrity/discard-corrupt';
export type { CopySource } from './integrity/fetch-copy';
export type { SegmentScan } from './integrity/log-integrity';
export { decodeProducerSnapshot, encodeProducerSnapshot } from './checkpoints/producer-snapshot';
export type { UploadBacklog } from './tiering/log-tiering';
export type { UploadMark, UploadSource } from './tiering/upload-source';
export type { RemoteMiss, RemoteReader, RemoteSearch, TieredLog } from './state/remote-reader';
