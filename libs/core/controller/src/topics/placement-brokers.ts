import { isCordoned, type MetadataImage } from '@milena/metadata';
import { failure, success, type Result } from '@milena/model';
import type { PlacementBroker } from './replica-placement';

/** The uncordoned brokers. Fails with INVALID_REPLICATION_FACTOR if there are too few or none is active. */
export function placementBrokers(image: MetadataImage, replicationFactor: number): Result<readonly PlacementBroker[]> {
  const open = image.brokers().filter(({ id }) => !isCordoned(image, id));
  const cordoned = image.brokers().length - open.length;
  const brokers = open.map(({ id, rack, fenced, inControlledShutdown }) => ({
    id,
    ...(rack === undefined ? {} : { rack }),
    usable: !fenced && !inControlledShutdown,
    isInMaintenance: image.brokerMode(id)?.mode === 'MAINTENANCE',
  }));
  if (replicationFactor > brokers.length) {
    const besides = cordoned === 0 ? '' : `, besides ${cordoned} that are cordoned or being decommissioned`;
    return failure(
      'INVALID_REPLICATION_FACTOR',
      `the replication factor of ${replicationFactor} cannot be reached: ${brokers.length} broker(s) are registered${besides}`,
    );
  }
  if (!brokers.some(({ usable }) => usable)) {
    return failure('INVALID_REPLICATION_FACTOR', `all ${brokers.length} broker(s) are fenced or shutting down`);
  }
  return success(brokers);
}
