import type { PartitionState } from '@milena/metadata';
import { isSameList, NO_NODE } from '@milena/model';

/**
 * Returns the replicas that may lead a partition next. That is the last leader alone where it is known, because only it
 * is sure to have the acks=1 records. Otherwise it is the ISR or, if that is empty, the eligible leader replicas (KIP-966).
 */
export function completeReplicas({ leader, isr, elr, lastKnownElr }: PartitionState): readonly number[] {
  if (leader !== NO_NODE) return [leader];
  if (isr.length > 0) return isr;
  const [lastLeader] = lastKnownElr;
  return lastLeader !== undefined && elr.includes(lastLeader) ? [lastLeader] : elr;
}

/**
 * Returns the state from which Kafka must continue a partition, or undefined if Kafka already has that state. The
 * partition has no leader, so Kafka elects one from the ISR, in a leader epoch above every epoch in the logs.
 */
export function returnedPartition(
  milena: PartitionState,
  kafka: PartitionState | undefined,
): PartitionState | undefined {
  const isr = completeReplicas(milena);
  const isCurrent =
    kafka !== undefined &&
    kafka.leader === NO_NODE &&
    kafka.leaderEpoch >= milena.leaderEpoch &&
    isSameList(kafka.isr, isr) &&
    isSameList(kafka.replicas, milena.replicas);
  if (isCurrent) return undefined;
  return {
    ...milena,
    leader: NO_NODE,
    isr,
    elr: [],
    lastKnownElr: [],
    leaderEpoch: Math.max(milena.leaderEpoch, kafka?.leaderEpoch ?? 0) + 1,
    // In ZooKeeper the partition epoch is the version of a znode, so it continues from Kafka's value.
    partitionEpoch: kafka === undefined ? 0 : kafka.partitionEpoch + 1,
  };
}
