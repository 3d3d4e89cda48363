import type { BrokerConfig, LostBrokers, ProducerIds } from '@milena/broker-lifecycle';
import type { GroupCoordinators } from '@milena/group-coordinator';
import type { MetadataImage } from '@milena/metadata';
import type { Uuid } from '@milena/model';
import type { Platform } from '@milena/platform';
import type { ActiveControllerChannel, QuorumLeaderChannel } from '@milena/raft-driver';
import type { LogDirectories, ReplicaLogs, ReplicaManager } from '@milena/replica-manager';
import type { BrokerShares } from '@milena/share-coordinator';
import type { TransactionCoordinators } from '@milena/transaction-coordinator';

/** What a broker hands to its API handlers. */
export interface BrokerContext {
  readonly nodeId: number;
  readonly clusterId: Uuid;
  readonly config: BrokerConfig;
  readonly platform: Platform;
  readonly replicaManager: ReplicaManager;
  readonly producerIds: ProducerIds;
  /** Brokers whose addresses clients are still told. */
  readonly lostBrokers: Pick<LostBrokers, 'has'>;
  /** The logs of the replicas here. */
  readonly replicaLogs: ReplicaLogs;
  readonly logDirectories: LogDirectories;
  readonly groups: GroupCoordinators;
  readonly transactions: TransactionCoordinators;
  readonly shares: BrokerShares;
  /** Calls to the active controller. */
  readonly controllerChannel: ActiveControllerChannel;
  /** Calls to the leader of the metadata log. */
  readonly quorum: QuorumLeaderChannel;
  /** Newest image this broker has applied; ask anew for every request. */
  image(): MetadataImage;
  /** Resolves once `image()` contains `offset` of the metadata log: true, or false when the time ran out first. */
  waitForMetadata(offset: number, timeoutMs: number): Promise<boolean>;
}

/** The part of BrokerContext that a controller has too. Handlers that need no more also serve the controller listener (KIP-919). */
export interface NodeContext extends Pick<
  BrokerContext,
  'nodeId' | 'clusterId' | 'platform' | 'controllerChannel' | 'quorum' | 'image' | 'waitForMetadata'
> {
  readonly config: Pick<BrokerConfig, 'nodeId' | 'server'>;
}
