import { ZERO_UUID, type Offset, type Uuid } from '@milena/model';

/** The security protocol of a listener. Kafka's wire codes are 0 to 3, in this order. */
export type SecurityProtocol = 'PLAINTEXT' | 'SSL' | 'SASL_PLAINTEXT' | 'SASL_SSL';

/** The endpoint of one named listener of a broker or controller. */
export interface BrokerListener {
  /** Name of the listener, upper case: `PLAINTEXT`, `INTERNAL` ... */
  readonly name: string;
  readonly host: string;
  readonly port: number;
  readonly securityProtocol: SecurityProtocol;
}

/** The range of levels of one feature that a node supports, both ends inclusive (KIP-584). */
export interface SupportedFeature {
  readonly name: string;
  readonly minLevel: number;
  readonly maxLevel: number;
}

/** A registered broker. Immutable: a change makes a new object. */
export interface BrokerRegistration {
  readonly id: number;
  /**
   * Broker epoch: the offset of the RegisterBrokerRecord (KIP-631), or in ZooKeeper mode the zxid of the broker's znode.
   * A later registration has a larger one, unless the broker changed its mode in a migration.
   */
  readonly epoch: Offset;
  /** Random id generated at each start of the broker process. */
  readonly incarnationId: Uuid;
  /** The ids of the broker's online log directories. A replaced disk has a new id. */
  readonly directoryIds: readonly Uuid[];
  /** The log directories that get no new replicas (KIP-1066); absent if there are none. */
  readonly cordonedDirectoryIds?: readonly Uuid[];
  readonly listeners: readonly BrokerListener[];
  readonly rack?: string;
  /** `broker.machine.id`; absent if the broker is a machine of its own. */
  readonly machineId?: string;
  readonly features: readonly SupportedFeature[];
  /** True if the broker runs with `remote.log.storage.system.enable=true`. */
  readonly hasRemoteStorage?: boolean;
  /** A fenced broker leads no partition and joins no ISR, and is soon omitted from the metadata sent to clients. */
  readonly fenced: boolean;
  /** The broker is in controlled shutdown: it cannot become leader or join an ISR, although it is still unfenced. */
  readonly inControlledShutdown: boolean;
  /** True if the broker runs in ZooKeeper mode during a migration to KRaft (KIP-866). Its epoch is then a zxid. */
  readonly isMigratingZkBroker?: boolean;
}

/**
 * The key of a broker's machine, which is equal for two brokers only if they have the same `broker.machine.id`. It is
 * that id, or `broker N` for a broker without one. The two cannot collide, because a machine id has no spaces.
 */
export function machineOf({ id, machineId }: Pick<BrokerRegistration, 'id' | 'machineId'>): string {
  return machineId ?? `broker ${id}`;
}

/** Whether a broker may lead partitions and join ISRs: registered, unfenced and not in controlled shutdown. */
export function isActiveBroker(
  broker: Pick<BrokerRegistration, 'fenced' | 'inControlledShutdown'> | undefined,
): boolean {
  return broker !== undefined && !broker.fenced && !broker.inControlledShutdown;
}

/**
 * Whether a replica's log directory is online on the broker, or is not assigned yet (ZERO_UUID). A broker in ZooKeeper
 * mode registers no directories, but its replicas may have one from the time before it left KRaft mode in a rollback.
 */
export function hasDirectory(
  broker: Pick<BrokerRegistration, 'directoryIds' | 'isMigratingZkBroker'> | undefined,
  directory: Uuid,
): boolean {
  if (broker === undefined) return false;
  return directory === ZERO_UUID || broker.isMigratingZkBroker === true || broker.directoryIds.includes(directory);
}

/**
 * The listener at which a broker serves other services: the one with this name, or else the last one, because a broker registers
 * its inter-broker listener last. As in Kafka, a controller therefore works without `inter.broker.listener.name`.
 */
export function interBrokerListener({ listeners }: BrokerRegistration, name: string): BrokerListener | undefined {
  return listeners.find((listener) => listener.name === name) ?? listeners.at(-1);
}
