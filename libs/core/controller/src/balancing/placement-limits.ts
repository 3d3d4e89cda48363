import { isCordoned, type MetadataImage } from '@milena/metadata';

/** The brokers that a plan must not give replicas to, as the planner takes them. */
export interface PlacementLimits {
  /** Brokers that keep their replicas: those in maintenance and those whose log directories are all cordoned. */
  readonly cordoned: ReadonlySet<number>;
  /** Brokers that are to be emptied. They need not be registered. */
  readonly decommissioning: ReadonlySet<number>;
}

/** The placement limits that follow from the brokers' modes and cordoned log directories. */
export function placementLimits(image: MetadataImage): PlacementLimits {
  const leaving = image.brokerModes().filter(({ mode }) => mode === 'DECOMMISSIONING');
  const decommissioning = new Set(leaving.map(({ brokerId }) => brokerId));
  const closed = image.brokers().filter(({ id }) => !decommissioning.has(id) && !acceptsMoves(image, id));
  return { cordoned: new Set(closed.map(({ id }) => id)), decommissioning };
}

/** Whether a balance may add a replica on the broker: it is registered, not cordoned and not in maintenance. */
export function acceptsMoves(image: MetadataImage, brokerId: number): boolean {
  if (image.broker(brokerId) === undefined || isCordoned(image, brokerId)) return false;
  return image.brokerMode(brokerId)?.mode !== 'MAINTENANCE';
}
