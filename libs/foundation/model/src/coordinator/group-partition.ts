import { stringHashCode } from '../string-hash-code';

const INT32_MIN = -0x80000000;

/**
 * Returns the `__consumer_offsets` partition of a group: the absolute value of Java's `String.hashCode` of the group
 * id, modulo the partition count. It must equal Kafka's, because an adopted cluster has its offsets and transactions
 * where Kafka wrote them. A topic that an early build has created keeps the mapping of that build (decision 75).
 */
export function groupPartition(
  groupId: string,
  { partitionCount, hasLegacyKeyHash }: { readonly partitionCount: number; readonly hasLegacyKeyHash: boolean },
): number {
  const hash = stringHashCode(groupId);
  if (hasLegacyKeyHash) return (hash & 0x7fffffff) % partitionCount;
  // Kafka's `Utils.abs` returns 0 for Integer.MIN_VALUE, whose absolute value does not fit into an int.
  return (hash === INT32_MIN ? 0 : Math.abs(hash)) % partitionCount;
}
