import type { BrokerRegistration, MetadataImage, MetadataRecord } from '@milena/metadata';
import { isSameList, NO_OFFSET, type Offset, type Result, type Uuid } from '@milena/model';
import type { ControllerDefaults } from '../controller-defaults';
import { decide, type Decision } from '../decision';
import { brokerChange, type BrokerChange } from '../partitions/broker-change';
import type { BrokerAfter } from '../partitions/partition-rules';
import { checkBrokerEpoch } from './check-broker-epoch';
import { isStoredInZookeeper } from './feature-levels';
import { handoverCount } from './handover-count';

/** BrokerHeartbeat (KIP-631). */
export interface BrokerHeartbeatRequest {
  readonly principal: string;
  readonly brokerId: number;
  readonly brokerEpoch: number;
  /** Offset of the last metadata record the broker has applied; -1 for none. */
  readonly currentMetadataOffset: number;
  /** The broker wants to be, or stay, fenced. */
  readonly wantFence: boolean;
  /** The broker requests a controlled shutdown, which moves its leaderships first. */
  readonly wantShutDown: boolean;
  /** Log directories that failed since the broker registered. */
  readonly offlineLogDirectories: readonly Uuid[];
  /** Log directories in the broker's `cordoned.log.dirs` (KIP-1066); absent means none. */
  readonly cordonedLogDirectories?: readonly Uuid[];
  /** Number of this heartbeat among those of the broker's process, from 1. */
  readonly sequence?: number;
  /** Epoch of the controller that may fence the broker before its session expires (decision 69); absent if none may. */
  readonly fastFencingControllerEpoch?: number;
  /** The `min.insync.replicas` that the broker applies to topics that do not set it. Default: 1. */
  readonly minInsyncReplicas?: number;
  /** A replica that is being moved to the broker waits for free space. */
  readonly hasPausedMoves?: boolean;
}

/** BrokerHeartbeat response. */
export interface BrokerHeartbeatResponse {
  /** The broker has applied its own registration record. */
  readonly isCaughtUp: boolean;
  readonly isFenced: boolean;
  /** The broker no longer leads any partition and may shut down. */
  readonly shouldShutDown: boolean;
  /** Metadata offset that every broker with tiered storage has applied; -1 if unknown, absent without such brokers. */
  readonly tieredBrokersMetadataOffset?: number;
  /** The controller's terms for fast fencing (decision 69); absent if it has just lost its leadership. */
  readonly fastFencing?: {
    readonly controllerEpoch: number;
    /** Time without a heartbeat after which the controller fences a consenting broker; 0 if it never does. */
    readonly timeoutMs: number;
    /** The controller's `broker.session.timeout.ms`, which may differ from the broker's. */
    readonly sessionTimeoutMs: number;
    /** Offset of the controller's last metadata record after it handled the heartbeat. */
    readonly metadataOffset: number;
  };
}

/** The inputs of `brokerHeartbeat` other than the image and the request. */
export interface BrokerHeartbeatContext {
  readonly defaults: ControllerDefaults;
  /** Metadata offset that every active broker has applied. */
  readonly lowestActiveMetadataOffset: number;
  /** The result of `BrokerSessions.tieredBrokersMetadataOffset`, which the response passes on. */
  readonly tieredBrokersMetadataOffset?: number | undefined;
  /** Offset at which the broker's controlled shutdown was completely written; undefined if incomplete or unknown. */
  readonly controlledShutdownOffset: Offset | undefined;
  /** A new incarnation of the broker is registering, so the current one must not be unfenced. */
  readonly isBeingReplaced: boolean;
}

/** The state of a broker on the controller, as in Kafka's BrokerControlState. */
export type BrokerControlState = 'FENCED' | 'UNFENCED' | 'CONTROLLED_SHUTDOWN' | 'SHUTDOWN_NOW';

/**
 * Handles a heartbeat, moving the broker along FENCED -> UNFENCED -> CONTROLLED_SHUTDOWN -> SHUTDOWN_NOW. The broker is
 * unfenced once it requests that and has applied its own registration. Controlled shutdown removes it from every ISR
 * and moves its leaderships. It may stop when it leads no partition and every active broker has applied those changes,
 * so that no client is sent to a closed port. Controlled shutdown is final for a registration: a delayed earlier
 * heartbeat must not make the broker a leader again.
 */
export function brokerHeartbeat(
  image: MetadataImage,
  request: BrokerHeartbeatRequest,
  context: BrokerHeartbeatContext,
): Decision<Result<BrokerHeartbeatResponse>> {
  const checked = checkBrokerEpoch(image, request);
  if (!checked.ok) return decide([], checked);
  const broker = checked.value;
  const isCaughtUp = hasOwnRegistration(image, broker, request);
  const next = nextControlState(image, broker, request, context);
  const lostDirectories = broker.directoryIds.filter((id) => request.offlineLogDirectories.includes(id));
  const after: BrokerAfter = {
    ...broker,
    fenced: next === 'FENCED' || next === 'SHUTDOWN_NOW',
    inControlledShutdown: broker.inControlledShutdown || next === 'CONTROLLED_SHUTDOWN' || next === 'SHUTDOWN_NOW',
    directoryIds: broker.directoryIds.filter((id) => !lostDirectories.includes(id)),
  };
  const { tieredBrokersMetadataOffset } = context;
  const response = {
    isCaughtUp,
    isFenced: after.fenced,
    shouldShutDown: next === 'SHUTDOWN_NOW',
    ...(tieredBrokersMetadataOffset !== undefined && { tieredBrokersMetadataOffset }),
  };
  const { records, ...rest } = changeFor(image, broker, after, context);
  // A broker that has not caught up does not know its dynamic configuration yet.
  const cordoning = isCaughtUp && !isStoredInZookeeper(image) ? cordonRecords(broker, request) : [];
  return { ...decide([...records, ...cordoning], { ok: true, value: response }), ...rest };
}

/**
 * The offset of this controller's log that a broker has applied, according to its heartbeat. During a migration, a
 * broker in ZooKeeper mode may still report an offset of the controller that it had before. That counts as none.
 */
export function appliedMetadataOffset(
  image: MetadataImage,
  { brokerId, currentMetadataOffset }: BrokerHeartbeatRequest,
): number {
  const isForeign = image.broker(brokerId)?.isMigratingZkBroker && currentMetadataOffset > image.provenance.offset;
  return isForeign ? NO_OFFSET : currentMetadataOffset;
}

/**
 * Whether the broker has applied its own registration. The epoch of a broker in ZooKeeper mode is not an offset of the
 * quorum's log, but such a broker sends heartbeats only after a push that contains its registration.
 */
function hasOwnRegistration(
  image: MetadataImage,
  broker: BrokerRegistration,
  request: BrokerHeartbeatRequest,
): boolean {
  return appliedMetadataOffset(image, request) >= (broker.isMigratingZkBroker ? 0 : broker.epoch);
}

function cordonRecords(
  { id: brokerId, epoch: brokerEpoch, directoryIds, cordonedDirectoryIds: before = [] }: BrokerRegistration,
  { cordonedLogDirectories = [] }: BrokerHeartbeatRequest,
): readonly MetadataRecord[] {
  const cordonedDirectoryIds = directoryIds.filter((id) => cordonedLogDirectories.includes(id));
  if (isSameList(cordonedDirectoryIds, before)) return [];
  return [{ type: 'BrokerRegistrationChangeRecord', brokerId, brokerEpoch, cordonedDirectoryIds }];
}

/** The current state of the broker according to the image. */
function controlState(broker: BrokerRegistration): BrokerControlState {
  if (broker.fenced) return 'FENCED';
  return broker.inControlledShutdown ? 'CONTROLLED_SHUTDOWN' : 'UNFENCED';
}

function nextControlState(
  image: MetadataImage,
  broker: BrokerRegistration,
  request: BrokerHeartbeatRequest,
  context: BrokerHeartbeatContext,
): BrokerControlState {
  const current = controlState(broker);
  switch (current) {
    case 'FENCED':
      if (request.wantShutDown) return 'SHUTDOWN_NOW';
      if (request.wantFence || context.isBeingReplaced || broker.inControlledShutdown) return 'FENCED';
      return hasOwnRegistration(image, broker, request) ? 'UNFENCED' : 'FENCED';
    case 'UNFENCED':
      if (request.wantFence) return request.wantShutDown ? 'SHUTDOWN_NOW' : 'FENCED';
      if (!request.wantShutDown) return 'UNFENCED';
      // Without a new leader to which they could send clients, the other brokers are not worth waiting for.
      return handoverCount(image, broker.id, 'leader') > 0 ? 'CONTROLLED_SHUTDOWN' : 'SHUTDOWN_NOW';
    default:
      return mayStop(image, broker, context) ? 'SHUTDOWN_NOW' : 'CONTROLLED_SHUTDOWN';
  }
}

function mayStop(
  image: MetadataImage,
  broker: BrokerRegistration,
  { controlledShutdownOffset, lowestActiveMetadataOffset }: BrokerHeartbeatContext,
): boolean {
  if (controlledShutdownOffset === undefined || lowestActiveMetadataOffset < controlledShutdownOffset) return false;
  return !leadsAnything(image, broker.id);
}

function leadsAnything(image: MetadataImage, brokerId: number): boolean {
  return image.hostedPartitions(brokerId, 'leader')[Symbol.iterator]().next().done !== true;
}

function changeFor(
  image: MetadataImage,
  broker: BrokerRegistration,
  after: BrokerAfter,
  { defaults }: BrokerHeartbeatContext,
): BrokerChange {
  const change = {
    ...(after.fenced === broker.fenced ? {} : { fenced: after.fenced }),
    ...(after.inControlledShutdown && !broker.inControlledShutdown ? { inControlledShutdown: true as const } : {}),
    ...(after.directoryIds.length === broker.directoryIds.length ? {} : { logDirectories: after.directoryIds }),
  };
  if (Object.keys(change).length === 0) return { records: [] };
  const { records, ...rest } = brokerChange(image, after, { defaults });
  const { id: brokerId, epoch: brokerEpoch } = broker;
  return {
    records: [{ type: 'BrokerRegistrationChangeRecord', brokerId, brokerEpoch, ...change }, ...records],
    ...rest,
  };
}
