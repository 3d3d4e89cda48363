import type { OffsetAndEpoch } from '@milena/model';
import type { RaftLog } from '../raft-log';

/**
 * Returns the replica's largest epoch at or below `epoch` with its end offset, taking the oldest snapshot into account
 * (Kafka's endOffsetForEpoch, KIP-630). The log knows no epochs before its start offset, so if the result is the oldest
 * snapshot's end offset, that snapshot's epoch is returned, whether it is below or above `epoch`.
 */
export function endOffsetForEpoch(log: RaftLog, epoch: number): OffsetAndEpoch {
  const end = log.endOffsetForEpoch(epoch);
  const oldest = log.oldestSnapshot();
  return oldest !== undefined && end.offset === oldest.offset ? oldest : end;
}

/**
 * Whether the log starts at the snapshot's end offset or still contains the snapshot's last record. If not, the node
 * crashed while installing a leader's snapshot, before it emptied the log. The snapshot is committed and supersedes
 * such a log.
 */
export function continuesSnapshot(log: RaftLog, id: OffsetAndEpoch): boolean {
  if (log.startOffset() > id.offset || log.endOffset() < id.offset) return false;
  if (log.startOffset() === id.offset && id.offset > 0) return true;
  const end = log.endOffsetForEpoch(id.epoch);
  // The record before the snapshot's end offset must have the snapshot's epoch, neither an earlier nor a later one.
  const isEarlier = log.endOffsetForEpoch(id.epoch - 1).offset >= id.offset;
  return end.epoch === id.epoch && end.offset >= id.offset && !isEarlier;
}
