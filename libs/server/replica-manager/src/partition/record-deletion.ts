import type { ErrorName, TopicPartition } from '@milena/model';

/** One partition of a DeleteRecords request. */
export interface RecordDeletion {
  readonly topicPartition: TopicPartition;
  /** The first offset to retain. It must not exceed the high watermark. */
  readonly before: number | 'high-watermark';
}

/** The DeleteRecords result for one partition. */
export interface DeletedRecords {
  readonly topicPartition: TopicPartition;
  readonly error: ErrorName;
  /** The leader's new log start offset, or -1 on error. */
  readonly lowWatermark: number;
}
