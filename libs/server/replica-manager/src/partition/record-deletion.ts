import type { Offset, TopicPartition, Uuid } from '@milena/model';

/** One partition of a DeleteRecords request. */
export interface RecordDeletion {
  readonly topicPartition: TopicPartition;
  /** The first offset to retain. It must not exceed the high watermark. */
  readonly before: number | 'high-watermark';
}

/** The records that the leader of a partition has deleted, and that its followers must delete too. */
export interface LeaderDeletion {
  readonly topicPartition: TopicPartition;
  readonly topicId: Uuid;
  /** The first retained offset, as requested. */
  readonly before: Offset;
}
