import { machineLookup, machineOf, type MetadataImage } from '@milena/metadata';

/** The inputs of the rule for replicas that share a machine. */
export interface MachineSharingContext {
  readonly image: MetadataImage;
  /** The effective `replica.placement.shared.machine.enable`. */
  readonly allowsSharedMachines: boolean;
}

/**
 * Why a partition with this replication factor must not get a replica on a machine that has one already, as a clause that
 * starts in lower case. Undefined if it may: fewer machines than replicas are registered, and the config allows it. A
 * machine counts while it is registered, whether or not it can take a replica now.
 */
export function machineSharingBan(
  { image, allowsSharedMachines }: MachineSharingContext,
  replicationFactor: number,
): string | undefined {
  const registered = registeredMachineCount(image);
  if (registered >= replicationFactor) {
    return `replicas must not share a machine while ${registered} machines are registered`;
  }
  if (allowsSharedMachines) return undefined;
  return 'replicas must not share a machine unless the controllers have replica.placement.shared.machine.enable=true';
}

function registeredMachineCount(image: MetadataImage): number {
  return new Set(image.brokers().map(machineOf)).size;
}

/** The number of machines that these brokers run on. A broker that is not registered counts as a machine of its own. */
function machineCount(image: MetadataImage, brokerIds: readonly number[]): number {
  return new Set(brokerIds.map(machineLookup(image))).size;
}

/**
 * Why a move must not happen; undefined if it may. Either more replicas would share a machine than before, or the move
 * raises the replication factor above the number of machines, so that no balance could separate the replicas again.
 */
export function sharedMachineObstacle(
  context: MachineSharingContext,
  { from, to }: { readonly from: readonly number[]; readonly to: readonly number[] },
): string | undefined {
  const machines = machineCount(context.image, to);
  const sharesMore = to.length - machines > from.length - machineCount(context.image, from);
  const outgrowsMachines =
    to.length > Math.max(from.length, machines) && to.length > registeredMachineCount(context.image);
  if (!sharesMore && !outgrowsMachines) return undefined;
  const ban = machineSharingBan(context, to.length);
  return ban && `${to.length} replicas would be on ${machines} machine(s), and ${ban}`;
}
