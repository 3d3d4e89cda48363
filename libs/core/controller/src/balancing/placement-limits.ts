import { isCordoned, type BrokerModeState, type MetadataImage } from '@milena/metadata';

/** The brokers that a plan must not give replicas to, as the planner takes them. */
export interface PlacementLimits {
  /** Brokers whose log directories are all cordoned. They keep their replicas. */
  readonly cordoned: ReadonlySet<number>;
  readonly inMaintenance: ReadonlySet<number>;
  /** Brokers that are to be emptied. They need not be registered. */
  readonly decommissioning: ReadonlySet<number>;
}

/** The placement limits that follow from the brokers' modes and cordoned log directories. */
export function placementLimits(image: MetadataImage): PlacementLimits {
  const inMode = (wanted: BrokerModeState['mode']): ReadonlySet<number> =>
    new Set(image.brokerModes().flatMap(({ mode, brokerId }) => (mode === wanted ? [brokerId] : [])));
  const decommissioning = inMode('DECOMMISSIONING');
  const cordoned = image.brokers().filter(({ id }) => !decommissioning.has(id) && isCordoned(image, id));
  return { cordoned: new Set(cordoned.map(({ id }) => id)), inMaintenance: inMode('MAINTENANCE'), decommissioning };
}

/** Whether a balance may add a replica on the broker: it is registered, not cordoned and not in maintenance. */
export function acceptsMoves(image: MetadataImage, brokerId: number): boolean {
  if (image.broker(brokerId) === undefined || isCordoned(image, brokerId)) return false;
  return image.brokerMode(brokerId)?.mode !== 'MAINTENANCE';
}
