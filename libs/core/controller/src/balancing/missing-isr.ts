import type { MetadataImage } from '@milena/metadata';
import { NO_NODE, type TopicPartition } from '@milena/model';

/**
 * Returns a partition whose ISR a restarted broker has yet to rejoin, or undefined if there is none. The image must
 * have the registration of the broker's current incarnation, which removed the previous one from the ISRs.
 *
 * Partitions without a leader do not count: there is no log to catch up with, and the missing leader may be waiting
 * for this broker to become ready. Nor does a replica that a reassignment is adding, which the partition never had.
 */
export function missingIsr(image: MetadataImage, brokerId: number): TopicPartition | undefined {
  for (const { topic, partition, state } of image.hostedPartitions(brokerId)) {
    if (state.leader === NO_NODE || state.isr.includes(brokerId) || state.addingReplicas.includes(brokerId)) continue;
    return { topic: topic.name, partition };
  }
  return undefined;
}
