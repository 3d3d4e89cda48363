import { isActiveBroker, isCordoned, type MetadataImage } from '@milena/metadata';
import { failure, success, type Failure, type Result } from '@milena/model';

const INCLUDES = 'The manual partition assignment includes';

/** The manually assigned replicas of one partition. */
export interface ReplicaAssignment {
  readonly partition: number;
  readonly brokerIds: readonly number[];
}

/** Validates a manual assignment. Returns the replicas by partition index, or INVALID_REPLICA_ASSIGNMENT. */
export function checkManualAssignment(
  image: MetadataImage,
  assignments: readonly ReplicaAssignment[],
): Result<readonly (readonly number[])[]> {
  const byPartition = [...assignments].sort((left, right) => left.partition - right.partition);
  const factor = byPartition[0]?.brokerIds.length ?? 0;
  for (const [index, assignment] of byPartition.entries()) {
    if (assignment.partition === byPartition[index - 1]?.partition)
      return invalid(`Found multiple manual partition assignments for partition ${assignment.partition}`);
    if (assignment.partition !== index) return invalid('partitions should be a consecutive 0-based integer sequence');
    const rejection = manualAssignmentError(image, assignment, factor);
    if (rejection !== undefined) return { ok: false, error: rejection };
  }
  return success(byPartition.map(({ brokerIds }) => brokerIds));
}

/** The error in the manual assignment of one new partition, given the replication factor; undefined if it is valid. */
export function manualAssignmentError(
  image: MetadataImage,
  { partition, brokerIds }: ReplicaAssignment,
  factor: number,
): Failure | undefined {
  if (brokerIds.length !== factor && brokerIds.length > 0) {
    return invalid(
      `${INCLUDES} a partition with ${brokerIds.length} replica(s), but this is not consistent with previous partitions, which have ${factor} replica(s).`,
    ).error;
  }
  const rejection = replicaListError(image, { partition, brokerIds });
  if (rejection !== undefined) return rejection;
  if (!brokerIds.some((id) => isActiveBroker(image.broker(id)))) {
    return invalid(`all brokers of partition ${partition} are fenced or shutting down`).error;
  }
  return undefined;
}

/**
 * The error if a replica list is empty, has duplicates, has an unregistered broker, or has a cordoned broker that is not
 * among the partition's `current` replicas (KIP-1066, KAFKA-20832). Fenced brokers are allowed.
 */
export function replicaListError(
  image: MetadataImage,
  { partition, brokerIds }: ReplicaAssignment,
  current: readonly number[] = [],
): Failure | undefined {
  const includes = (what: string) => invalid(`${INCLUDES} ${what}. See partition ${partition}.`).error;
  if (brokerIds.length === 0) return includes('an empty replica list');
  const seen = new Set<number>();
  const repeated = brokerIds.find((id) => seen.size === seen.add(id).size);
  if (repeated !== undefined) return includes(`the broker ${repeated} more than once`);
  const unknown = brokerIds.find((id) => image.broker(id) === undefined);
  if (unknown !== undefined) return includes(`broker ${unknown}, but no such broker is registered`);
  const cordoned = brokerIds.find((id) => !current.includes(id) && isCordoned(image, id));
  if (cordoned === undefined) return undefined;
  const reason =
    image.brokerMode(cordoned)?.mode === 'DECOMMISSIONING'
      ? 'which is being decommissioned'
      : 'whose log directories are all cordoned';
  return invalid(`partition ${partition} is assigned to broker ${cordoned}, ${reason}`).error;
}

function invalid(reason: string) {
  return failure('INVALID_REPLICA_ASSIGNMENT', reason);
}
