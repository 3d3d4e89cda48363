import { NO_EPOCH, offset, type ErrorName } from '@milena/model';
import type { Partition } from './partition';
import type { DeletedRecords, RecordDeletion } from './record-deletion';

/**
 * Handles DeleteRecords for a partition that this broker leads. Followers learn the new log start offset with their
 * next fetch. Returns OFFSET_OUT_OF_RANGE above the high watermark, because uncommitted records must not be deleted.
 */
export function deleteRecords(partition: Partition, { topicPartition, before }: RecordDeletion): DeletedRecords {
  const failed = (error: ErrorName): DeletedRecords => ({ topicPartition, error, lowWatermark: -1 });
  const error = partition.leaderError(NO_EPOCH);
  if (error !== undefined) return failed(error);
  const { highWatermark } = partition;
  const to = before === 'high-watermark' ? highWatermark : before;
  if (to < 0 || to > highWatermark) return failed('OFFSET_OUT_OF_RANGE');
  const deleted = partition.deleteRecordsBefore(offset(to));
  return deleted.ok ? { topicPartition, error: 'NONE', lowWatermark: deleted.value } : failed(deleted.error.code);
}
