import { errorInfo, failure, NO_EPOCH, offset, success, type Result } from '@milena/model';
import type { Partition } from './partition';
import type { LeaderDeletion, RecordDeletion } from './record-deletion';

/**
 * Deletes records from a partition that this broker leads. Followers learn the new log start offset with their next
 * fetch. Returns OFFSET_OUT_OF_RANGE above the high watermark, because uncommitted records must not be deleted.
 */
export function deleteRecords(partition: Partition, { before }: RecordDeletion): Result<LeaderDeletion> {
  const error = partition.leaderError(NO_EPOCH);
  if (error !== undefined) return failure(error, errorInfo(error).text);
  const { highWatermark, catchUpOffset = highWatermark, topicPartition, topicId } = partition;
  const to = before === 'high-watermark' ? catchUpOffset : before;
  // Admin clients retry this error, unlike OFFSET_OUT_OF_RANGE.
  if (to > highWatermark && to <= catchUpOffset)
    return failure('LEADER_NOT_AVAILABLE', errorInfo('OFFSET_NOT_AVAILABLE').text);
  if (to < 0 || to > highWatermark)
    return failure('OFFSET_OUT_OF_RANGE', `offset ${to} is not between 0 and the high watermark ${highWatermark}`);
  const deleted = partition.deleteRecordsBefore(offset(to));
  return deleted.ok ? success({ topicPartition, topicId, before: offset(to) }) : deleted;
}
