import {
  isActiveBroker,
  type BrokerListener,
  type BrokerRegistration,
  type MetadataImage,
  type MetadataRecord,
  type RegisterBrokerRecord,
  type SupportedFeature,
} from '@milena/metadata';
import {
  endpointText,
  MACHINE_ID_FORM,
  NO_OFFSET,
  ZERO_UUID,
  type Failure,
  type Result,
  type Uuid,
} from '@milena/model';
import { modeRecord } from '../balancing/mode-record';
import type { ControllerDefaults } from '../controller-defaults';
import { decide, errorOf, type Decision } from '../decision';
import { brokerChange, continueBrokerChange } from '../partitions/broker-change';
import type { PartitionSweep, SweepStepLimits } from '../partitions/partition-sweep';
import { untieredBrokerError } from '../remote-log/tiering-config-errors';
import { isStoredInZookeeper } from './feature-levels';

/** BrokerRegistration (KIP-631). */
export interface RegisterBrokerRequest {
  readonly principal: string;
  readonly clusterId: string;
  /** Id of the broker's copy of the metadata log; absent if it has none yet. */
  readonly logId?: number;
  readonly brokerId: number;
  /** Random id generated at each start of the broker process. */
  readonly incarnationId: Uuid;
  readonly listeners: readonly BrokerListener[];
  readonly features: readonly SupportedFeature[];
  readonly rack?: string;
  /** `broker.machine.id`; absent if the broker is a machine of its own. */
  readonly machineId?: string;
  /** True if the broker runs with `remote.log.storage.system.enable=true`. */
  readonly hasRemoteStorage?: boolean;
  readonly logDirectories: readonly Uuid[];
  /** Broker epoch of the previous incarnation if it shut down cleanly; otherwise -1. */
  readonly previousBrokerEpoch: number;
  /** Broker epoch of this same process's previous registration; absent on its first registration. */
  readonly brokerEpoch?: number;
}

/** BrokerRegistration response. */
export interface RegisterBrokerResponse {
  /** The broker epoch: the offset of the registration record. */
  readonly brokerEpoch: number;
}

/** The inputs of `registerBroker` other than the image and the request. */
export interface RegisterBrokerContext {
  readonly clusterId: string;
  /** Id of the controller's metadata log, if it is known. */
  readonly logId?: number | undefined;
  readonly defaults: ControllerDefaults;
  /** Whether the registration has contacted the controller within the session timeout. */
  isAlive(broker: BrokerRegistration): boolean;
  /** Whether the broker has sent this controller a heartbeat, or is known to be back from a clean shutdown. */
  isAccountedFor(broker: BrokerRegistration): boolean;
  /**
   * Whether the incarnation is known to have been replaced: its request is then delayed, or from a duplicate process.
   */
  wasReplaced(brokerId: number, incarnationId: Uuid): boolean;
  /**
   * The partitions that the previous incarnation has yet to leave, from the preceding step; absent in the first step.
   */
  readonly vacating?: PartitionSweep;
  readonly limits?: SweepStepLimits;
}

/** The result of one step of a broker registration. */
export type RegistrationStep =
  | ({ readonly kind: 'registered' } & RegisterBrokerResponse)
  /** The previous incarnation's partition changes exceed one batch: call again with the remaining sweep. */
  | { readonly kind: 'vacating'; readonly vacating: PartitionSweep };

/**
 * Registers a broker. The offset of its record becomes the broker epoch, and it starts fenced.
 *
 * A new registration ends the previous incarnation: its leaderships are moved and it leaves every ISR that has other
 * members. Replicas whose log directory is no longer registered have lost their records and are ineligible until they
 * have caught up. With ELR, this applies to all replicas of the broker, unless the previous incarnation shut down
 * cleanly (`previousBrokerEpoch`, KIP-966). These changes are written no later than the registration, because afterwards
 * the image no longer shows that the broker may have lost records. If they exceed one batch, the previous incarnation is
 * first fenced and removed from its partitions in several steps.
 *
 * A broker id is taken over immediately if its holder's session has expired or it is in controlled shutdown. A process
 * with a log directory of the holder is probably its successor, but may run on a copy of that directory. It takes over
 * once the holder is fenced or has shut down cleanly, and gets the retriable BROKER_NOT_AVAILABLE until then (decision
 * 69). All other requests get DUPLICATE_BROKER_REGISTRATION. So do a replaced process that returns while its successor
 * is alive (even in controlled shutdown), and a delayed request from an old incarnation. After an outage of the quorum, a
 * broker that shut down cleanly may have to wait as well: see `silentBrokersError`.
 */
export function registerBroker(
  image: MetadataImage,
  request: RegisterBrokerRequest,
  context: RegisterBrokerContext,
): Decision<Result<RegistrationStep>> {
  const { brokerId, logDirectories } = request;
  const rejection = registrationError(image, request, context);
  if (rejection !== undefined) return decide([], { ok: false, error: rejection });
  const existing = image.broker(brokerId);
  if (existing?.incarnationId === request.incarnationId) {
    return decide([], { ok: true, value: { kind: 'registered', brokerEpoch: existing.epoch } });
  }
  const after = { id: brokerId, fenced: true, inControlledShutdown: false, directoryIds: logDirectories };
  const { defaults, vacating, limits } = context;
  const isLossy = existing?.epoch !== request.previousBrokerEpoch;
  const options = { defaults, isLossy, ...(limits === undefined ? {} : { limits }) };
  const { records, unfinished } =
    vacating === undefined
      ? brokerChange(image, after, options)
      : continueBrokerChange(image, vacating, after, options);
  if (unfinished !== undefined) {
    const fencing = existing === undefined || existing.fenced ? [] : [fencingOf(existing)];
    return decide([...fencing, ...records], { ok: true, value: { kind: 'vacating', vacating: unfinished.sweep } });
  }
  return {
    records: [registrationOf(request, existing), ...records, ...newBrokerRecords(image, request, defaults)],
    respond: (appended) => ({
      ok: true,
      value: { kind: 'registered', brokerEpoch: appended?.baseOffset ?? NO_OFFSET },
    }),
  };
}

function fencingOf({ id, epoch }: BrokerRegistration): MetadataRecord {
  return { type: 'BrokerRegistrationChangeRecord', brokerId: id, brokerEpoch: epoch, fenced: true };
}

/**
 * A new broker ends the decommissioned state of its id. It enters maintenance mode if all other brokers of its machine
 * are in that mode. Otherwise it may wait for the automatic balance.
 */
function newBrokerRecords(
  image: MetadataImage,
  { brokerId, machineId }: RegisterBrokerRequest,
  defaults: ControllerDefaults,
): MetadataRecord[] {
  const mode = image.brokerMode(brokerId)?.mode;
  if (image.broker(brokerId) !== undefined || mode === 'DECOMMISSIONING' || isStoredInZookeeper(image)) return [];
  const neighbours = image.brokers().filter((broker) => machineId !== undefined && broker.machineId === machineId);
  if (neighbours.length > 0 && neighbours.every(({ id }) => image.brokerMode(id)?.mode === 'MAINTENANCE'))
    return [modeRecord(brokerId, 'MAINTENANCE')];
  if (defaults.balancesOnJoin && image.partitionCount > 0) return [modeRecord(brokerId, 'JOINING')];
  return mode === undefined ? [] : [modeRecord(brokerId, 'NORMAL')];
}

/** Directories stay cordoned across a restart until a heartbeat reports otherwise. */
function registrationOf(request: RegisterBrokerRequest, former: BrokerRegistration | undefined): RegisterBrokerRecord {
  const cordonedDirectoryIds = former?.cordonedDirectoryIds?.filter((id) => request.logDirectories.includes(id)) ?? [];
  return {
    type: 'RegisterBrokerRecord',
    brokerId: request.brokerId,
    incarnationId: request.incarnationId,
    listeners: request.listeners,
    features: request.features,
    ...(request.rack === undefined ? {} : { rack: request.rack }),
    ...(request.machineId === undefined ? {} : { machineId: request.machineId }),
    ...(request.hasRemoteStorage === true && { hasRemoteStorage: true }),
    fenced: true,
    inControlledShutdown: false,
    logDirectories: request.logDirectories,
    ...(cordonedDirectoryIds.length === 0 ? {} : { cordonedDirectoryIds }),
  };
}

function registrationError(
  image: MetadataImage,
  request: RegisterBrokerRequest,
  context: RegisterBrokerContext,
): Failure | undefined {
  if (request.clusterId !== context.clusterId) {
    return errorOf(
      'INCONSISTENT_CLUSTER_ID',
      `broker ${request.brokerId} belongs to cluster ${request.clusterId}, this is cluster ${context.clusterId}`,
    );
  }
  if (request.logId !== undefined && context.logId !== undefined && request.logId !== context.logId) {
    return errorOf(
      'INCONSISTENT_CLUSTER_ID',
      `broker ${request.brokerId} has metadata log ${request.logId}, but the controllers were formatted again and have another metadata log, ${context.logId}; restore their disks or use \`milena quorum recover\``,
    );
  }
  return (
    malformedRegistrationError(request) ??
    unsupportedFeatureError(image, request) ??
    decommissionedError(image, request) ??
    (request.hasRemoteStorage === true ? undefined : untieredBrokerError(image, request.brokerId)) ??
    duplicateRegistrationError(image, request, context) ??
    silentBrokersError(image, request, context)
  );
}

function malformedRegistrationError({
  brokerId,
  incarnationId,
  listeners,
  machineId,
  logDirectories,
}: RegisterBrokerRequest): Failure | undefined {
  const invalid = (what: string) => errorOf('INVALID_REGISTRATION', `broker ${brokerId}: ${what}`);
  if (brokerId < 0) return invalid('the id must not be negative');
  if (incarnationId === ZERO_UUID) return invalid('the incarnation id must be set');
  if (listeners.length === 0) return invalid('at least one listener must be given');
  if (new Set(listeners.map(({ name }) => name)).size < listeners.length)
    return invalid('listener names must be unique');
  if (machineId !== undefined && !MACHINE_ID_FORM.pattern.test(machineId))
    return invalid(`the machine id must be ${MACHINE_ID_FORM.text}`);
  if (logDirectories.length === 0) return invalid('at least one log directory must be given');
  if (logDirectories.includes(ZERO_UUID)) return invalid('a log directory has no id');
  if (new Set(logDirectories).size < logDirectories.length) return invalid('log directory ids must be unique');
  return undefined;
}

function unsupportedFeatureError(
  image: MetadataImage,
  { brokerId, features }: RegisterBrokerRequest,
): Failure | undefined {
  for (const [name, level] of image.features()) {
    const range = features.find((feature) => feature.name === name);
    if (range !== undefined && range.minLevel <= level && level <= range.maxLevel) continue;
    const supported = range === undefined ? 'not at all' : `from ${range.minLevel} to ${range.maxLevel}`;
    return errorOf(
      'UNSUPPORTED_VERSION',
      `broker ${brokerId} supports ${name} ${supported}, the cluster is at level ${level}`,
    );
  }
  return undefined;
}

/**
 * Rejects a decommissioned broker that still runs or is restarted. The error is retriable, so that the broker joins as soon
 * as the decommission is undone, and so that a controller in the same process keeps running.
 */
function decommissionedError(
  image: MetadataImage,
  { brokerId, logDirectories }: RegisterBrokerRequest,
): Failure | undefined {
  const state = image.brokerMode(brokerId);
  if (state?.mode !== 'DECOMMISSIONED' || !logDirectories.some((id) => state.directoryIds.includes(id)))
    return undefined;
  return errorOf(
    'BROKER_ID_NOT_REGISTERED',
    `broker ${brokerId} was decommissioned; stop it, or let it join again with \`milena broker decommission ${brokerId} --undo\` or with empty log directories`,
  );
}

function duplicateRegistrationError(
  image: MetadataImage,
  request: RegisterBrokerRequest,
  context: RegisterBrokerContext,
): Failure | undefined {
  const shares = (broker: BrokerRegistration) => request.logDirectories.some((id) => broker.directoryIds.includes(id));
  const cloned = image.brokers().find((broker) => broker.id !== request.brokerId && shares(broker));
  if (cloned !== undefined) {
    return errorOf(
      'INVALID_REGISTRATION',
      `broker ${request.brokerId} has a log directory that is registered by broker ${cloned.id} at ${addressOf(cloned)}`,
    );
  }
  const holder = image.broker(request.brokerId);
  if (holder === undefined || holder.incarnationId === request.incarnationId) return undefined;
  if (holder.isMigratingZkBroker) return zookeeperHolderError(holder, context);
  if (!context.isAlive(holder)) return undefined;
  const wasTakenOver =
    (request.brokerEpoch !== undefined && request.brokerEpoch < holder.epoch) ||
    context.wasReplaced(request.brokerId, request.incarnationId);
  // A newer process in controlled shutdown still holds the directory, and its data is more recent.
  if (!wasTakenOver && holder.inControlledShutdown) return undefined;
  if (!wasTakenOver && shares(holder)) return unendedSessionError(holder, request);
  return errorOf(
    'DUPLICATE_BROKER_REGISTRATION',
    shares(holder)
      ? `broker ${request.brokerId} was taken over by a newer process with the same log directory at ${addressOf(holder)}`
      : `broker id ${request.brokerId} is held by a live broker at ${addressOf(holder)} with other log directories`,
  );
}

/** Replacing an unfenced holder would move its leaderships, although it may be alive and have unreplicated records. */
function unendedSessionError(holder: BrokerRegistration, request: RegisterBrokerRequest): Failure | undefined {
  if (holder.fenced || holder.epoch === request.previousBrokerEpoch) return undefined;
  return errorOf(
    'BROKER_NOT_AVAILABLE',
    `broker id ${holder.id} is held by a process with the same log directory at ${addressOf(holder)}; waiting for its session to expire`,
  );
}

/**
 * Delays a broker that shut down cleanly without a controlled shutdown, while other brokers are unfenced only because this
 * controller is new. The registration would leave the ISRs to those brokers, and if they are dead, the only complete log
 * would be ineligible. The wait ends at the latest when the previous incarnation is fenced, which is when it ends in Kafka.
 */
function silentBrokersError(
  image: MetadataImage,
  request: RegisterBrokerRequest,
  context: RegisterBrokerContext,
): Failure | undefined {
  const holder = image.broker(request.brokerId);
  if (holder?.epoch !== request.previousBrokerEpoch || !isActiveBroker(holder)) return undefined;
  const silent = image
    .brokers()
    .find((broker) => broker.id !== holder.id && isActiveBroker(broker) && !context.isAccountedFor(broker));
  if (silent === undefined) return undefined;
  return errorOf(
    'BROKER_NOT_AVAILABLE',
    `broker ${holder.id} retains its place in the ISRs until broker ${silent.id} contacts the new controller; waiting for its session to expire`,
  );
}

/**
 * A broker in ZooKeeper mode holds its id until its znode is gone. Once its heartbeats have stopped, the error is one
 * that the new process retries without a time limit, because a ZooKeeper session outlasts a broker session.
 */
function zookeeperHolderError(holder: BrokerRegistration, context: RegisterBrokerContext): Failure {
  const held = `broker id ${holder.id} is held by a broker in ZooKeeper mode at ${addressOf(holder)}`;
  return context.isAlive(holder)
    ? errorOf('DUPLICATE_BROKER_REGISTRATION', held)
    : errorOf('BROKER_NOT_AVAILABLE', `${held}; waiting for its ZooKeeper session to expire`);
}

function addressOf({ listeners }: BrokerRegistration): string {
  return listeners.map(endpointText).join(', ') || 'an unknown address';
}
