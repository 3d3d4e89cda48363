import { Map } from 'immutable';
import { MalformedInput } from '@milena/bytes';
import { invariant, type Offset, type Uuid } from '@milena/model';
import {
  BrokerRegistrationChangeRecordSchema,
  FenceBrokerRecordSchema,
  RegisterBrokerRecordSchema,
  RegisterControllerRecordSchema,
  UnfenceBrokerRecordSchema,
  UnregisterBrokerRecordSchema,
  UnregisterControllerRecordSchema,
} from '@milena/proto/metadata/records';
import type { BrokerListener, BrokerRegistration, SupportedFeature } from '../broker-registration';
import { featureFromWire, featureToWire, listenerFromWire, listenerToWire } from '../codec/node-values';
import { recordMessage } from '../codec/record-message';
import { offsetFromWire } from '../codec/wire-values';
import type { ControllerRegistration } from '../controller-registration';
import type { PartTable, RecordTypes } from './record-type';
import { sortedBy } from './sorted-by';

/** Registers a broker, replacing any existing registration with the same id. */
export interface RegisterBrokerRecord {
  readonly type: 'RegisterBrokerRecord';
  readonly brokerId: number;
  /** Absent in the log, where the broker epoch is this record's own offset; set in snapshots, whose offsets differ. */
  readonly brokerEpoch?: Offset;
  readonly incarnationId: Uuid;
  readonly listeners: readonly BrokerListener[];
  readonly features: readonly SupportedFeature[];
  readonly rack?: string;
  /** `broker.machine.id`; absent if the broker is a machine of its own. */
  readonly machineId?: string;
  /** True if the broker runs with `remote.log.storage.system.enable=true`. */
  readonly hasRemoteStorage?: boolean;
  readonly fenced: boolean;
  readonly inControlledShutdown: boolean;
  readonly logDirectories: readonly Uuid[];
  /** The log directories that get no new replicas (KIP-1066); absent if there are none. */
  readonly cordonedDirectoryIds?: readonly Uuid[];
  /** True if the broker runs in ZooKeeper mode during a migration to KRaft (KIP-866). */
  readonly isMigratingZkBroker?: boolean;
}

/** Removes a broker from the cluster permanently. */
export interface UnregisterBrokerRecord {
  readonly type: 'UnregisterBrokerRecord';
  readonly brokerId: number;
  readonly brokerEpoch: Offset;
}

export interface FenceBrokerRecord {
  readonly type: 'FenceBrokerRecord';
  readonly brokerId: number;
  readonly brokerEpoch: Offset;
}

export interface UnfenceBrokerRecord {
  readonly type: 'UnfenceBrokerRecord';
  readonly brokerId: number;
  readonly brokerEpoch: Offset;
}

/** Changes a broker registration; absent fields stay unchanged. */
export interface BrokerRegistrationChangeRecord {
  readonly type: 'BrokerRegistrationChangeRecord';
  readonly brokerId: number;
  readonly brokerEpoch: Offset;
  readonly fenced?: boolean;
  /** Never false: a broker leaves controlled shutdown only by registering again. */
  readonly inControlledShutdown?: true;
  readonly logDirectories?: readonly Uuid[];
  readonly cordonedDirectoryIds?: readonly Uuid[];
}

/** Registers a controller, replacing any existing registration with the same id (KIP-919). */
export interface RegisterControllerRecord {
  readonly type: 'RegisterControllerRecord';
  readonly controllerId: number;
  readonly incarnationId: Uuid;
  readonly listeners: readonly BrokerListener[];
  readonly features: readonly SupportedFeature[];
  /** True if the controller runs with `zookeeper.metadata.migration.enable=true` (KIP-866). */
  readonly zkMigrationReady?: boolean;
}

/** Removes a controller from the cluster permanently. */
export interface UnregisterControllerRecord {
  readonly type: 'UnregisterControllerRecord';
  readonly controllerId: number;
}

export type NodeRecord =
  | RegisterBrokerRecord
  | UnregisterBrokerRecord
  | FenceBrokerRecord
  | UnfenceBrokerRecord
  | BrokerRegistrationChangeRecord
  | RegisterControllerRecord
  | UnregisterControllerRecord;

export interface NodeParts {
  brokers: Map<number, BrokerRegistration>;
  controllers: Map<number, ControllerRegistration>;
}

export interface NodeDraft extends NodeParts {
  readonly changedBrokers: Set<number>;
  readonly changedControllers: Set<number>;
}

const FENCED = 1;
const UNFENCED = -1;
const UNCHANGED = 0;

export const NODE_RECORD_TYPES: RecordTypes<NodeRecord, NodeDraft> = {
  RegisterBrokerRecord: {
    id: 0,
    message: recordMessage(
      RegisterBrokerRecordSchema,
      (record: RegisterBrokerRecord) => ({
        brokerId: record.brokerId,
        incarnationId: record.incarnationId,
        ...(record.brokerEpoch === undefined ? {} : { brokerEpoch: BigInt(record.brokerEpoch) }),
        endPoints: record.listeners.map(listenerToWire),
        features: record.features.map(featureToWire),
        ...(record.rack === undefined ? {} : { rack: record.rack }),
        ...(record.machineId === undefined ? {} : { machineId: record.machineId }),
        hasRemoteStorage: record.hasRemoteStorage === true,
        fenced: record.fenced,
        inControlledShutdown: record.inControlledShutdown,
        logDirs: [...record.logDirectories],
        cordonedLogDirs: [...(record.cordonedDirectoryIds ?? [])],
        isMigratingZkBroker: record.isMigratingZkBroker === true,
      }),
      (message) => ({
        type: 'RegisterBrokerRecord',
        brokerId: message.brokerId,
        incarnationId: message.incarnationId,
        ...(message.brokerEpoch === undefined ? {} : { brokerEpoch: offsetFromWire(message.brokerEpoch) }),
        listeners: message.endPoints.map(listenerFromWire),
        features: message.features.map(featureFromWire),
        ...(message.rack === undefined ? {} : { rack: message.rack }),
        ...(message.machineId === undefined ? {} : { machineId: message.machineId }),
        ...(message.hasRemoteStorage && { hasRemoteStorage: true }),
        fenced: message.fenced,
        inControlledShutdown: message.inControlledShutdown,
        logDirectories: message.logDirs,
        ...(message.cordonedLogDirs.length === 0 ? {} : { cordonedDirectoryIds: message.cordonedLogDirs }),
        ...(message.isMigratingZkBroker && { isMigratingZkBroker: true }),
      }),
    ),
    replay: (draft, record, offset) =>
      setBroker(draft, {
        id: record.brokerId,
        epoch: record.brokerEpoch ?? offset,
        incarnationId: record.incarnationId,
        directoryIds: record.logDirectories,
        ...(record.cordonedDirectoryIds === undefined ? {} : { cordonedDirectoryIds: record.cordonedDirectoryIds }),
        listeners: record.listeners,
        ...(record.rack === undefined ? {} : { rack: record.rack }),
        ...(record.machineId === undefined ? {} : { machineId: record.machineId }),
        features: record.features,
        ...(record.hasRemoteStorage === true && { hasRemoteStorage: true }),
        fenced: record.fenced,
        inControlledShutdown: record.inControlledShutdown,
        ...(record.isMigratingZkBroker === true && { isMigratingZkBroker: true }),
      }),
  },
  UnregisterBrokerRecord: {
    id: 1,
    message: recordMessage(
      UnregisterBrokerRecordSchema,
      ({ brokerId, brokerEpoch }: UnregisterBrokerRecord) => ({ brokerId, brokerEpoch: BigInt(brokerEpoch) }),
      ({ brokerId, brokerEpoch }) => ({
        type: 'UnregisterBrokerRecord',
        brokerId,
        brokerEpoch: offsetFromWire(brokerEpoch),
      }),
    ),
    replay: (draft, record) => {
      draft.brokers = draft.brokers.delete(currentBroker(draft, record).id);
      draft.changedBrokers.add(record.brokerId);
    },
  },
  FenceBrokerRecord: {
    id: 7,
    message: recordMessage(
      FenceBrokerRecordSchema,
      ({ brokerId, brokerEpoch }: FenceBrokerRecord) => ({ id: brokerId, epoch: BigInt(brokerEpoch) }),
      ({ id, epoch }) => ({ type: 'FenceBrokerRecord', brokerId: id, brokerEpoch: offsetFromWire(epoch) }),
    ),
    replay: (draft, record) => setBroker(draft, { ...currentBroker(draft, record), fenced: true }),
  },
  UnfenceBrokerRecord: {
    id: 8,
    message: recordMessage(
      UnfenceBrokerRecordSchema,
      ({ brokerId, brokerEpoch }: UnfenceBrokerRecord) => ({ id: brokerId, epoch: BigInt(brokerEpoch) }),
      ({ id, epoch }) => ({ type: 'UnfenceBrokerRecord', brokerId: id, brokerEpoch: offsetFromWire(epoch) }),
    ),
    replay: (draft, record) => setBroker(draft, { ...currentBroker(draft, record), fenced: false }),
  },
  BrokerRegistrationChangeRecord: {
    id: 17,
    message: recordMessage(
      BrokerRegistrationChangeRecordSchema,
      (record: BrokerRegistrationChangeRecord) => ({
        brokerId: record.brokerId,
        brokerEpoch: BigInt(record.brokerEpoch),
        fenced: record.fenced === undefined ? UNCHANGED : record.fenced ? FENCED : UNFENCED,
        inControlledShutdown: record.inControlledShutdown === true ? 1 : UNCHANGED,
        ...(record.logDirectories === undefined ? {} : { logDirs: { ids: [...record.logDirectories] } }),
        ...(record.cordonedDirectoryIds === undefined
          ? {}
          : { cordonedLogDirs: { ids: [...record.cordonedDirectoryIds] } }),
      }),
      (message) => ({
        type: 'BrokerRegistrationChangeRecord',
        brokerId: message.brokerId,
        brokerEpoch: offsetFromWire(message.brokerEpoch),
        ...fencedFromWire(message.fenced),
        ...(message.inControlledShutdown === UNCHANGED ? {} : { inControlledShutdown: true as const }),
        ...(message.logDirs === undefined ? {} : { logDirectories: message.logDirs.ids }),
        ...(message.cordonedLogDirs === undefined ? {} : { cordonedDirectoryIds: message.cordonedLogDirs.ids }),
      }),
    ),
    replay: (draft, record) => {
      const { cordonedDirectoryIds: before, ...broker } = currentBroker(draft, record);
      const cordonedDirectoryIds = record.cordonedDirectoryIds ?? before ?? [];
      setBroker(draft, {
        ...broker,
        fenced: record.fenced ?? broker.fenced,
        inControlledShutdown: record.inControlledShutdown ?? broker.inControlledShutdown,
        directoryIds: record.logDirectories ?? broker.directoryIds,
        ...(cordonedDirectoryIds.length === 0 ? {} : { cordonedDirectoryIds }),
      });
    },
  },
  RegisterControllerRecord: {
    id: 27,
    message: recordMessage(
      RegisterControllerRecordSchema,
      ({ controllerId, incarnationId, listeners, features, zkMigrationReady = false }: RegisterControllerRecord) => ({
        controllerId,
        incarnationId,
        endPoints: listeners.map(listenerToWire),
        features: features.map(featureToWire),
        zkMigrationReady,
      }),
      ({ controllerId, incarnationId, endPoints, features, zkMigrationReady }) => ({
        type: 'RegisterControllerRecord',
        controllerId,
        incarnationId,
        listeners: endPoints.map(listenerFromWire),
        features: features.map(featureFromWire),
        ...(zkMigrationReady && { zkMigrationReady }),
      }),
    ),
    replay: (draft, { controllerId: id, incarnationId, listeners, features, zkMigrationReady }) => {
      const readiness = zkMigrationReady === true && { zkMigrationReady };
      draft.controllers = draft.controllers.set(id, { id, incarnationId, listeners, features, ...readiness });
      draft.changedControllers.add(id);
    },
  },
  UnregisterControllerRecord: {
    id: 29,
    message: recordMessage(
      UnregisterControllerRecordSchema,
      ({ controllerId }: UnregisterControllerRecord) => ({ controllerId }),
      ({ controllerId }) => ({ type: 'UnregisterControllerRecord', controllerId }),
    ),
    replay: (draft, { controllerId }) => {
      const isRegistered = draft.controllers.has(controllerId);
      invariant(isRegistered, 'a metadata record must refer to a registered controller', { controllerId });
      draft.controllers = draft.controllers.delete(controllerId);
      draft.changedControllers.add(controllerId);
    },
  },
};

export const NODE_PARTS: PartTable<NodeParts, NodeRecord> = {
  brokers: { empty: Map(), snapshot: (brokers) => sortedBy(brokers.values(), ({ id }) => id).map(brokerRecord) },
  controllers: {
    empty: Map(),
    snapshot: (controllers) => sortedBy(controllers.values(), ({ id }) => id).map(controllerRecord),
  },
};

/** The record that re-creates a broker's registration. */
export function brokerRecord({ id, epoch, directoryIds, ...broker }: BrokerRegistration): RegisterBrokerRecord {
  return {
    type: 'RegisterBrokerRecord',
    brokerId: id,
    brokerEpoch: epoch,
    logDirectories: directoryIds,
    ...broker,
  };
}

/** The record that re-creates a controller's registration. */
export function controllerRecord({ id, ...controller }: ControllerRegistration): RegisterControllerRecord {
  return { type: 'RegisterControllerRecord', controllerId: id, ...controller };
}

function fencedFromWire(value: number): { fenced?: boolean } {
  if (value === UNCHANGED) return {};
  if (value !== FENCED && value !== UNFENCED) throw new MalformedInput(`invalid value ${value} for the fenced field`);
  return { fenced: value === FENCED };
}

function setBroker(draft: NodeDraft, broker: BrokerRegistration): void {
  draft.brokers = draft.brokers.set(broker.id, broker);
  draft.changedBrokers.add(broker.id);
}

function currentBroker(
  { brokers }: NodeParts,
  { brokerId, brokerEpoch }: { brokerId: number; brokerEpoch: Offset },
): BrokerRegistration {
  const broker = brokers.get(brokerId);
  invariant(broker?.epoch === brokerEpoch, 'a metadata record must refer to the current broker registration', {
    brokerId,
    brokerEpoch,
    current: broker?.epoch,
  });
  return broker;
}
