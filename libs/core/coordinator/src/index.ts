export { addToSet } from './add-to-set';
export { groupPartition } from './group-partition';
export type { KeyedBytes, LogEntry, TransactionEnd } from './log-entry';
export type { ProducerIdentity } from './producer-identity';
export type { TopicPartitions } from './topic-partitions';
export { groupWriteError, offsetWriteError } from './write-errors';
