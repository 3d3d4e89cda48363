import type { ReplicaLog } from '@milena/proto/broker/broker_admin';

/** Whether a replica's high watermark is the partition's. That of a follower or of a new leader may be lower. */
export function hasCurrentOffsets(log: Pick<ReplicaLog, 'isLeader' | 'isHighWatermarkStale'>): boolean {
  return log.isLeader && log.isHighWatermarkStale !== true;
}
