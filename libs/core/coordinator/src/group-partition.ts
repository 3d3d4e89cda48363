const INT32_MIN = -0x80000000;

/**
 * Returns the `__consumer_offsets` partition of a group: the absolute value of Java's `String.hashCode` of the group
 * id, modulo the partition count. It must equal Kafka's, because an adopted cluster has its offsets and transactions
 * where Kafka wrote them.
 */
export function groupPartition(groupId: string, partitionCount: number): number {
  let hash = 0;
  for (let index = 0; index < groupId.length; index += 1) hash = (Math.imul(hash, 31) + groupId.charCodeAt(index)) | 0;
  // Kafka's `Utils.abs` returns 0 for Integer.MIN_VALUE, whose absolute value does not fit into an int.
  return (hash === INT32_MIN ? 0 : Math.abs(hash)) % partitionCount;
}
