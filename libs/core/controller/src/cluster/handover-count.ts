import { isActiveBroker, type MetadataImage } from '@milena/metadata';

/**
 * The number of partitions that a broker can hand over in a controlled shutdown: those in which it has `role`, and whose
 * ISR has another active broker.
 */
export function handoverCount(image: MetadataImage, brokerId: number, role: 'leader' | 'isr'): number {
  let count = 0;
  for (const { state } of image.hostedPartitions(brokerId, role)) {
    if (state.isr.some((id) => id !== brokerId && isActiveBroker(image.broker(id)))) count += 1;
  }
  return count;
}
