import type { BrokerConfig, RecentlyFencedBrokers, ProducerIds } from '@milena/broker-lifecycle';
import type { ActiveControllerChannel, QuorumLeaderChannel } from '@milena/controller-client';
import type { GroupCoordinators } from '@milena/group-coordinator';
import type { MetadataImage } from '@milena/metadata';
import type { TopicPartition, Uuid } from '@milena/model';
import type { Platform } from '@milena/platform';
import type { LogDirectories, ReplicaLogs, ReplicaManager } from '@milena/replica-manager';
import type { BrokerShares } from '@milena/share-coordinator';
import type { TransactionCoordinators } from '@milena/transaction-coordinator';
import type { ClientThrottle } from './client-quotas/client-throttle';

/** Gives the serialized `milena.admin.v1.PartitionTiering` of a tiered partition that this broker leads, else undefined. */
export type TieringDescriber = (partition: TopicPartition) => Buffer | undefined;

/** The components of a broker that its API handlers use. */
export interface BrokerContext {
  readonly nodeId: number;
  readonly clusterId: Uuid;
  readonly config: BrokerConfig;
  readonly platform: Platform;
  readonly replicaManager: ReplicaManager;
  /** The client quotas, which Kafka clients share with the callers of the admin gateway. */
  readonly throttle: ClientThrottle;
  readonly producerIds: ProducerIds;
  /** Recently fenced brokers that Metadata responses still list. */
  readonly lostBrokers: Pick<RecentlyFencedBrokers, 'has'>;
  /** The logs of the replicas on this broker. */
  readonly replicaLogs: ReplicaLogs;
  readonly logDirectories: LogDirectories;
  readonly groups: GroupCoordinators;
  readonly transactions: TransactionCoordinators;
  readonly shares: BrokerShares;
  /** Sends requests to the active controller. */
  readonly controllerChannel: ActiveControllerChannel;
  /** Sends requests to the Raft leader of the metadata log. */
  readonly quorum: QuorumLeaderChannel;
  /** Returns the describer for one request; undefined if the broker has no tiered storage. */
  tieringDescriber(): TieringDescriber | undefined;
  /** The latest metadata image that this broker has applied. Call it for each request; do not cache the result. */
  image(): MetadataImage;
  /** Resolves to true once `image()` includes `offset` of the metadata log, or to false on timeout. */
  waitForMetadata(offset: number, timeoutMs: number): Promise<boolean>;
}

/**
 * The part of `BrokerContext` that a controller also has. Handlers that need only this part can also serve the
 * controller listener (KIP-919).
 */
export interface NodeContext extends Pick<
  BrokerContext,
  'nodeId' | 'clusterId' | 'platform' | 'controllerChannel' | 'quorum' | 'image' | 'waitForMetadata'
> {
  readonly config: Pick<BrokerConfig, 'nodeId' | 'server'>;
}
