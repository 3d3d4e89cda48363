/** Records that are about to be delivered. */
export interface Delivery {
  /** How often the records have been delivered before. */
  readonly deliveryCount: number;
  /** How many records would be delivered together without throttling. */
  readonly records: number;
}

/**
 * The most records that one fetch may acquire of a delivery; Infinity if the delivery is not throttled.
 *
 * Throttling keeps a poison record from using up the delivery attempts of its neighbours. As in Kafka's `SharePartition`, it
 * starts after half of `deliveriesMax` attempts (at least two), halves the records with each further attempt, and delivers a
 * record alone on its last attempt.
 */
export function throttledRecordsMax({ deliveryCount, records }: Delivery, deliveriesMax: number): number {
  const threshold = Math.max(2, Math.ceil(deliveriesMax / 2));
  if (deliveryCount < threshold) return Infinity;
  if (deliveryCount >= deliveriesMax - 1) return 1;
  return Math.max(1, Math.floor(records / 2 ** (deliveryCount - threshold + 1)));
}
