/**
 * Returns the `__consumer_offsets` partition of a group: Java's `String.hashCode` of the group id, sign bit cleared,
 * modulo the partition count. Brokers, clients and tools must agree on it.
 */
export function groupPartition(groupId: string, partitionCount: number): number {
  let hash = 0;
  for (let index = 0; index < groupId.length; index += 1) hash = (Math.imul(hash, 31) + groupId.charCodeAt(index)) | 0;
  // Kafka clears the sign bit instead of negating, so that Integer.MIN_VALUE also maps to a partition.
  return (hash & 0x7fffffff) % partitionCount;
}
