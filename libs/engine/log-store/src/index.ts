export { DEFAULT_LOG_CONFIG, type LogConfig } from './log-config';
export type {
  EpochEnd,
  LocatedRecords,
  LogAppend,
  LogRead,
  LogReadResult,
  LogRecovery,
  PartitionLog,
  PartitionLogOptions,
  TimestampedOffset,
} from './partition-log';
export type { CleanableBounds, CleanablePart } from './compaction/cleanable-part';
export type { Compaction, CompactionRequest } from './compaction/compaction-request';
export type { AbortedTransaction } from './segments/transaction-index';
export { openPartitionLog } from './open-partition-log';
export type { CheckedEnd, RecoveryRules } from './recovery-rules';
export { type LogDirectory, type LogDirectoryOptions } from './directory/log-directory';
export type { IntactIncarnations } from './checkpoints/boot-marker';
export type { CheckpointedOffset } from './checkpoints/offset-checkpoint';
export type { MissingRecords } from './checkpoints/missing-records';
export { openLogDirectory } from './directory/open-log-directory';
export { replaceFile } from './checkpoints/small-file';
