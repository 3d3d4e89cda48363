import { failure, NO_EPOCH, success, topicPartitionName, type Result, type TopicPartition } from '@milena/model';
import type { OffsetQueryResult } from '@milena/replica-manager';
import type { BackupContext } from './backup-context';

/** Returns the log start offset or the high watermark of a partition that this broker leads. A new leader fails until that is current (KIP-207). */
export async function findOffset(
  { replicas }: Pick<BackupContext, 'replicas'>,
  topicPartition: TopicPartition,
  spec: 'earliest' | 'latest',
): Promise<Result<number>> {
  const query = { topicPartition, spec, currentLeaderEpoch: NO_EPOCH, isolation: 'uncommitted' } as const;
  const [found] = await new Promise<readonly OffsetQueryResult[]>((resolve) => replicas.listOffsets([query], resolve));
  if (found?.error === 'NONE') return success(found.offset);
  const error = found?.error ?? 'UNKNOWN_SERVER_ERROR';
  return failure(error, `Failed to access ${topicPartitionName(topicPartition)}: ${error}.`);
}
