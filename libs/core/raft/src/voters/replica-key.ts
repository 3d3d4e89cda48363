import type { Uuid } from '@milena/model';

/**
 * Identifies a replica of the metadata log by node id and, if known, directory id. A node whose disk was replaced is a
 * different replica (KIP-853).
 */
export interface ReplicaKey {
  readonly id: number;
  readonly directoryId?: Uuid;
}

/** Creates a ReplicaKey, omitting the `directoryId` property if it is undefined. */
export function replicaKey(id: number, directoryId: Uuid | undefined): ReplicaKey {
  return directoryId === undefined ? { id } : { id, directoryId };
}

/**
 * Whether `replica` matches `expected`: the ids are equal, and so are the directory ids if `expected` has one. A
 * replica without a directory id does not match a key that has one.
 */
export function matchesReplica(expected: ReplicaKey, replica: ReplicaKey): boolean {
  const isDirectory = expected.directoryId === undefined || expected.directoryId === replica.directoryId;
  return expected.id === replica.id && isDirectory;
}

/** Text form for logs and map keys: `id` or `id:directoryId`. */
export function replicaKeyText(key: ReplicaKey): string {
  return key.directoryId === undefined ? `${key.id}` : `${key.id}:${key.directoryId}`;
}
