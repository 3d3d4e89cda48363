import type { Partition } from './partition';

/**
 * Observes state changes of this broker's replicas. Methods run synchronously inside the operation that caused them,
 * after the partition has updated its own state. They must not re-enter the partition.
 */
export interface PartitionObserver {
  /** The partition was added to this broker, or its leader or leader epoch changed. */
  roleChanged(partition: Partition): void;
  /** The partition's high watermark advanced. */
  committed(partition: Partition): void;
  /** This broker no longer has a replica of the partition. */
  removed(partition: Partition): void;
}

/** Combines several observers into one that calls them in order. */
export function observers(all: readonly PartitionObserver[]): PartitionObserver {
  return {
    roleChanged: (partition) => all.forEach((observer) => observer.roleChanged(partition)),
    committed: (partition) => all.forEach((observer) => observer.committed(partition)),
    removed: (partition) => all.forEach((observer) => observer.removed(partition)),
  };
}
