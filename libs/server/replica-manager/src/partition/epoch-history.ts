import type { PartitionLog } from '@milena/log-store';
import type { EpochHistory } from '@milena/replication';
import type { Partition } from './partition';

/**
 * Returns the leader epochs against which a replica checks the position of a follower or a consumer. The leader of a
 * read-only mirror starts no epoch of its own, so the latest epoch of its log stands for every later one, and a log
 * without epochs ends every epoch at its end.
 */
export function epochHistory({ log, settings, role }: Partition): Pick<PartitionLog, keyof EpochHistory> {
  if (!settings.isReadOnlyMirror || role !== 'leader') return log;
  const { logStartOffset, logEndOffset, latestEpoch } = log;
  const endOffsetForEpoch = (epoch: number) =>
    epoch > latestEpoch
      ? { epoch: latestEpoch < 0 ? epoch : latestEpoch, endOffset: logEndOffset }
      : log.endOffsetForEpoch(epoch);
  return { logStartOffset, logEndOffset, endOffsetForEpoch };
}
