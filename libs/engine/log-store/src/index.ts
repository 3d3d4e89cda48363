export { DEFAULT_LOG_CONFIG, type LogConfig } from './log-config';
export type {
  LocatedRecords,
  LogAppend,
  LogRead,
  PartitionLog,
  PartitionLogOptions,
  TimestampedOffset,
} from './partition-log';
export type { CleanablePart } from './compaction/cleanable-part';
export type { Compaction } from './compaction/compaction-request';
export type { AbortedTransaction } from './segments/transaction-index';
export { openPartitionLog } from './open-partition-log';
export type { RecoveryRules } from './recovery-rules';
export type { LogDirectory } from './directory/log-directory';
export type { IntactIncarnations } from './checkpoints/boot-marker';
export type { CheckpointedOffset } from './checkpoints/offset-checkpoint';
export type { MissingRecords } from './checkpoints/missing-records';
export { openLogDirectory } from './directory/open-log-directory';
export { replaceFile } from './checkpoints/small-file';
