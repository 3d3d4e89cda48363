import type { Offset, ProducerId, Uuid } from '@milena/model';
import type { BalancingRecord } from './balancing/balancing-image';
import type { BrokerListener, SupportedFeature } from './broker-registration';
import type { QuotaEntity } from './client-quotas';
import type { DeletedTopicsFields } from './deleted-topics';
import type { ConfigResourceType } from './config-resource';
import type { ZkMigrationStateRecord } from './migration/zk-migration';
import type { LeaderRecoveryState } from './partition-state';
import type { Acl } from './acls/acl';
import type { ScramCredential } from './scram-credential';
import type {
  EndZookeeperSessionRecord,
  ZnodeRecord,
  ZnodeTransactionRecord,
  ZookeeperSessionRecord,
} from './znodes/znode-records';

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

/** Creates a topic. Its partition records follow in the same batch. */
export interface TopicRecord {
  readonly type: 'TopicRecord';
  readonly name: string;
  readonly topicId: Uuid;
  /** Set for an internal topic whose keys an early build has mapped to other partitions than Kafka does (decision 75). */
  readonly hasLegacyKeyHash?: true;
}

/** Creates a partition with its complete state. */
export interface PartitionRecord {
  readonly type: 'PartitionRecord';
  readonly topicId: Uuid;
  readonly partitionId: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly addingReplicas: readonly number[];
  readonly removingReplicas: readonly number[];
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly leaderRecoveryState: LeaderRecoveryState;
  readonly directories: readonly Uuid[];
  /** The eligible leader replicas; absent means empty. */
  readonly elr?: readonly number[];
  /** The last known ELR; absent means empty. */
  readonly lastKnownElr?: readonly number[];
}

/** One key of a resource's configuration is set, or removed when `value` is absent. */
export interface ConfigRecord {
  readonly type: 'ConfigRecord';
  readonly resourceType: ConfigResourceType;
  readonly resourceName: string;
  readonly name: string;
  readonly value?: string;
}

/**
 * Changes a partition; absent fields stay unchanged. Replaying it bumps the partition epoch. It also bumps the leader
 * epoch if `leader` is present, even if unchanged; a change that removes replicas therefore repeats the leader.
 */
export interface PartitionChangeRecord {
  readonly type: 'PartitionChangeRecord';
  readonly topicId: Uuid;
  readonly partitionId: number;
  readonly isr?: readonly number[];
  /** New leader, NO_NODE for none. */
  readonly leader?: number;
  readonly replicas?: readonly number[];
  readonly addingReplicas?: readonly number[];
  readonly removingReplicas?: readonly number[];
  readonly leaderRecoveryState?: LeaderRecoveryState;
  readonly directories?: readonly Uuid[];
  readonly elr?: readonly number[];
  readonly lastKnownElr?: readonly number[];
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

/** Deletes a topic with its partitions and configuration. */
export interface RemoveTopicRecord {
  readonly type: 'RemoveTopicRecord';
  readonly topicId: Uuid;
}

/** The finalized level of a feature; level 0 removes it. */
export interface FeatureLevelRecord {
  readonly type: 'FeatureLevelRecord';
  readonly name: string;
  readonly featureLevel: number;
}

/** Allocates a block of producer ids to a broker. The next block begins at `nextProducerId`. */
export interface ProducerIdsRecord {
  readonly type: 'ProducerIdsRecord';
  readonly brokerId: number;
  readonly brokerEpoch: Offset;
  readonly nextProducerId: ProducerId;
  /** Only in snapshots. A snapshot without it comes from a cluster that did not record its deleted topics. */
  readonly deletedTopics?: DeletedTopicsFields;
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

/** Changes nothing; keeps the high watermark moving while nothing else is written. */
export interface NoOpRecord {
  readonly type: 'NoOpRecord';
  /** The consent to fast fencing of the broker on the writer's node, for the next controller (decision 69). */
  readonly fastFencingConsent?: {
    readonly brokerId: number;
    readonly brokerEpoch: Offset;
    /** How long the next controller may rely on the consent; 0 withdraws it. */
    readonly validMs: number;
  };
}

/**
 * Begins a metadata transaction, whose records take effect atomically at its end (KIP-868). First record of its batch.
 */
export interface BeginTransactionRecord {
  readonly type: 'BeginTransactionRecord';
  /** Human-readable purpose of the transaction. */
  readonly name: string;
}

/** Commits the open metadata transaction. Last record of its batch. */
export interface EndTransactionRecord {
  readonly type: 'EndTransactionRecord';
}

/** Aborts the open metadata transaction, discarding its records. Last record of its batch. */
export interface AbortTransactionRecord {
  readonly type: 'AbortTransactionRecord';
  /** Human-readable reason for the abort. */
  readonly reason: string;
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

/**
 * Clears the ELR and last known ELR of partitions (KIP-966) and bumps the partition epoch of those that had any.
 * Partitions with an empty ISR are skipped: their high watermark cannot advance, so their ELR stays valid, and no other
 * replica could be elected.
 */
export interface ClearElrRecord {
  readonly type: 'ClearElrRecord';
  /** The topic to clear; absent for all topics. */
  readonly topicName?: string;
}

/** One quota of clients is set, or removed when `value` is absent (KIP-546). */
export interface ClientQuotaRecord {
  readonly type: 'ClientQuotaRecord';
  readonly entity: QuotaEntity;
  /** The quota key, such as `producer_byte_rate`. */
  readonly key: string;
  readonly value?: number;
}

/** Sets a user's SCRAM credential, replacing any existing one for the same mechanism (KIP-554). */
export interface UserScramCredentialRecord extends ScramCredential {
  readonly type: 'UserScramCredentialRecord';
}

/** Removes a user's SCRAM credential for one mechanism. */
export interface RemoveUserScramCredentialRecord extends Pick<ScramCredential, 'user' | 'mechanism'> {
  readonly type: 'RemoveUserScramCredentialRecord';
}

export interface AccessControlEntryRecord extends Acl {
  readonly type: 'AccessControlEntryRecord';
}

export interface RemoveAccessControlEntryRecord extends Acl {
  readonly type: 'RemoveAccessControlEntryRecord';
}

/**
 * Any record of the metadata log: Kafka's record types, with Kafka's names, and those for znodes, ZooKeeper
 * sessions and balancing.
 */
export type MetadataRecord =
  | RegisterBrokerRecord
  | UnregisterBrokerRecord
  | TopicRecord
  | PartitionRecord
  | ConfigRecord
  | PartitionChangeRecord
  | FenceBrokerRecord
  | UnfenceBrokerRecord
  | RemoveTopicRecord
  | FeatureLevelRecord
  | ProducerIdsRecord
  | BrokerRegistrationChangeRecord
  | NoOpRecord
  | ZkMigrationStateRecord
  | BeginTransactionRecord
  | EndTransactionRecord
  | AbortTransactionRecord
  | RegisterControllerRecord
  | ClearElrRecord
  | UnregisterControllerRecord
  | ClientQuotaRecord
  | UserScramCredentialRecord
  | RemoveUserScramCredentialRecord
  | AccessControlEntryRecord
  | RemoveAccessControlEntryRecord
  | ZookeeperSessionRecord
  | EndZookeeperSessionRecord
  | ZnodeTransactionRecord
  | ZnodeRecord
  | BalancingRecord;

export type MetadataRecordType = MetadataRecord['type'];

/** The record type ids used in the record frame. Ids below 100 are Kafka's; the others are Milena's own. */
export const METADATA_RECORD_IDS: Readonly<Record<MetadataRecordType, number>> = {
  RegisterBrokerRecord: 0,
  UnregisterBrokerRecord: 1,
  TopicRecord: 2,
  PartitionRecord: 3,
  ConfigRecord: 4,
  PartitionChangeRecord: 5,
  FenceBrokerRecord: 7,
  UnfenceBrokerRecord: 8,
  RemoveTopicRecord: 9,
  UserScramCredentialRecord: 11,
  FeatureLevelRecord: 12,
  ClientQuotaRecord: 14,
  ProducerIdsRecord: 15,
  BrokerRegistrationChangeRecord: 17,
  AccessControlEntryRecord: 18,
  RemoveAccessControlEntryRecord: 19,
  NoOpRecord: 20,
  ZkMigrationStateRecord: 21,
  RemoveUserScramCredentialRecord: 22,
  BeginTransactionRecord: 23,
  EndTransactionRecord: 24,
  AbortTransactionRecord: 25,
  RegisterControllerRecord: 27,
  ClearElrRecord: 28,
  UnregisterControllerRecord: 29,
  ZookeeperSessionRecord: 100,
  EndZookeeperSessionRecord: 101,
  ZnodeTransactionRecord: 102,
  ZnodeRecord: 103,
  BrokerModeRecord: 104,
  BalanceRecord: 105,
  BalanceMoveRecord: 106,
};
