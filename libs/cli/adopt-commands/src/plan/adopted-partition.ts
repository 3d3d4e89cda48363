import type { PartitionRecord } from '@milena/metadata';
import { NO_NODE } from '@milena/model';

/**
 * The state in which a partition is adopted: no leader, new epochs, and an ISR of the replicas that have all acknowledged
 * records. If the last leader is known, the ISR is only that replica, because no other is certain to have the records
 * that were written with acks=1. The ISR is empty if Kafka knows of no such replica.
 */
export function adoptedPartition(partition: PartitionRecord): PartitionRecord {
  const { leader, isr, elr = [], lastKnownElr = [] } = partition;
  const eligible = isr.length > 0 ? isr : elr;
  // While the ISR is empty, Kafka stores the last leader as the last known ELR (KIP-966).
  const lastLeader = isr.length > 0 ? leader : (lastKnownElr[0] ?? NO_NODE);
  return {
    ...partition,
    leader: NO_NODE,
    isr: eligible.includes(lastLeader) ? [lastLeader] : eligible,
    elr: [],
    lastKnownElr: [],
    leaderEpoch: partition.leaderEpoch + 1,
    partitionEpoch: partition.partitionEpoch + 1,
  };
}
