import { machineSharingBan } from '@milena/balancer';
import { isActiveBroker, isCordoned, machineOf, type MetadataImage } from '@milena/metadata';
import { failure, success, type Result } from '@milena/model';
import type { ControllerDefaults } from '../controller-defaults';
import type { PlacementBroker } from './replica-placement';

/**
 * The uncordoned brokers. Fails with INVALID_REPLICATION_FACTOR if there are too few, if they are on too few machines, or
 * if none is active.
 */
export function placementBrokers(
  image: MetadataImage,
  replicationFactor: number,
  { allowsSharedMachines }: ControllerDefaults,
): Result<readonly PlacementBroker[]> {
  const open = image.brokers().filter(({ id }) => !isCordoned(image, id));
  const cordoned = image.brokers().length - open.length;
  const brokers = open.map((broker) => ({
    id: broker.id,
    machine: machineOf(broker),
    rack: broker.rack,
    usable: isActiveBroker(broker),
    isInMaintenance: image.brokerMode(broker.id)?.mode === 'MAINTENANCE',
  }));
  const reject = (reason: string) =>
    failure('INVALID_REPLICATION_FACTOR', `Unable to replicate the partition ${replicationFactor} time(s): ${reason}`);
  const unreachable = (reason: string) =>
    reject(`The target replication factor of ${replicationFactor} cannot be reached because ${reason}.`);
  if (replicationFactor > brokers.length) {
    const besides = cordoned === 0 ? '' : `, besides ${cordoned} that are cordoned or being decommissioned`;
    return unreachable(`only ${brokers.length} broker(s) are registered${besides}`);
  }
  const machines = new Set(brokers.map(({ machine }) => machine)).size;
  const ban = machines < replicationFactor && machineSharingBan({ image, allowsSharedMachines }, replicationFactor);
  if (ban) {
    const which = cordoned === 0 ? 'registered brokers' : 'brokers that are neither cordoned nor being decommissioned';
    return unreachable(`the ${which} are on ${machines} machine(s), and ${ban}`);
  }
  if (!brokers.some(({ usable }) => usable)) {
    return reject('All brokers are currently fenced or shutting down.');
  }
  return success(brokers);
}
