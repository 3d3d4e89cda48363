import type { Plain } from '@milena/cluster-protocol';
import type { LogScrubber } from '@milena/log-scrubber';
import { topicPartitionName } from '@milena/model';
import type { CorruptReplica } from '@milena/proto/broker/broker_admin';

const REPLICAS_MAX = 100;

/** Summarizes a broker's corrupt ranges by replica for the health report, the unrepairable replicas first. */
export function corruptReplicas(ranges: ReturnType<LogScrubber['corruptRanges']>): readonly Plain<CorruptReplica>[] {
  const replicas = new Map<string, Plain<CorruptReplica>>();
  for (const { topicPartition, state } of ranges) {
    const name = topicPartitionName(topicPartition);
    const isUnrepairable = state === 'unrepairable' || replicas.get(name)?.isUnrepairable === true;
    replicas.set(name, { ...topicPartition, isUnrepairable });
  }
  return [...replicas.values()]
    .sort((left, right) => Number(right.isUnrepairable) - Number(left.isUnrepairable))
    .slice(0, REPLICAS_MAX);
}
