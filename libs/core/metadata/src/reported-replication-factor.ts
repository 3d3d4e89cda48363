/**
 * Returns the replication factor that is shown for a topic, given its partition 0. As in `kafka-topics --describe`, the
 * replicas that a reassignment is adding do not count.
 */
export function reportedReplicationFactor(
  partition: Readonly<Record<'replicas' | 'addingReplicas', readonly number[]>> | undefined,
): number {
  return partition === undefined ? 0 : partition.replicas.length - partition.addingReplicas.length;
}
