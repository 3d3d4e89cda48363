import { BrokerPeers } from '@milena/broker-lifecycle';
import {
  CoordinatorPartitions,
  CoordinatorTopic,
  decodeEntries,
  type CoordinatorLocation,
  type CoordinatorTopicOptions,
} from '@milena/coordinator-runtime';
import { SHARE_STATE_TOPIC, type MetadataDelta } from '@milena/metadata';
import type { Result } from '@milena/model';
import { BackgroundTask, type Connector } from '@milena/platform';
import type { PartitionObserver, BrokerReplicas } from '@milena/replica-manager';
import { decodeShareStateRecord, shareKey, ShareStatesImage, snapshotKeyOf } from '@milena/share-partitions';
import { ActiveShareStates, type ShareStateParts } from './active-share-states';
import { RoutingPersister } from './routing-persister';
import { LocalPersister } from './local-persister';
import type { Persister } from './persister';

/** Interval between checks whether share state logs need pruning. */
const PRUNE_EVERY_MS = 300_000;

/** The dependencies of a broker's share coordinators. */
export interface ShareStatesOptions extends CoordinatorTopicOptions {
  readonly connector: Connector;
  /** The broker's log directory. The coordinator store has its own subdirectory in it. */
  readonly logDirectoryPath: string;
  /** Resolved lazily, when this broker first leads a partition. */
  readonly replicas: () => Pick<BrokerReplicas, 'appendForBroker'>;
}

/** A broker's share coordinators, and its access to those of other brokers. */
export class ShareStates {
  /** Serves only keys that this broker coordinates; NOT_COORDINATOR for others. */
  readonly here: Persister;
  /** Routes to the key's coordinator on any broker, retrying for a while during a failover. */
  readonly anywhere: Persister;
  readonly #topic: CoordinatorTopic;
  readonly #partitions: CoordinatorPartitions<ShareStatesImage, ActiveShareStates>;
  readonly #peers: BrokerPeers;
  readonly #pruning: BackgroundTask;

  constructor(options: ShareStatesOptions) {
    const { platform, config, logDirectoryPath, replicas } = options;
    const { server, nodeId } = config;
    this.#topic = new CoordinatorTopic(options, {
      name: SHARE_STATE_TOPIC,
      keys: 'share.coordinator.state.topic',
      minIsrKey: 'share.coordinator.state.topic.min.isr',
      cleanupPolicy: 'delete',
      configs: [
        { name: 'compression.type', value: 'producer' },
        { name: 'min.insync.replicas', value: String(server.number('share.coordinator.state.topic.min.isr')) },
        { name: 'retention.ms', value: '-1' },
      ],
    });
    const timeoutMs = server.number('share.coordinator.write.timeout.ms');
    const parts: ShareStateParts = {
      platform,
      updatesPerSnapshot: server.number('share.coordinator.snapshot.update.records.per.snapshot'),
      writeTimeoutMs: timeoutMs,
      append: (partition, leaderEpoch, batches) => replicas().appendForBroker(partition, { leaderEpoch, batches }),
    };
    this.#partitions = new CoordinatorPartitions(
      {
        platform,
        topic: SHARE_STATE_TOPIC,
        what: 'states of shared partitions',
        emptyImage: ShareStatesImage.empty,
        replay: (image, entries) => {
          const records = entries.filter((entry) => 'key' in entry);
          return image.replay(decodeEntries(records, decodeShareStateRecord, platform.logger));
        },
        supersedingKey: snapshotKeyOf,
        createCoordinator: (partition, image) => new ActiveShareStates(parts, partition, image),
      },
      `${logDirectoryPath}/.share-state`,
    );
    this.#peers = new BrokerPeers(options, 'share groups');
    this.here = new LocalPersister((key) => {
      if (!this.#topic.exists) return 'COORDINATOR_NOT_AVAILABLE';
      return this.#partitions.coordinator(this.#topic.partitionFor(shareKey(key)));
    });
    const locate = (key: string): Promise<Result<CoordinatorLocation>> => this.locate(key);
    this.anywhere = new RoutingPersister({
      clock: platform.clock,
      timers: platform.timers,
      nodeId,
      locate,
      here: this.here,
      peers: this.#peers,
      timeoutMs,
    });
    this.#pruning = new BackgroundTask(platform, {
      name: 'share-state-prune',
      intervalMs: PRUNE_EVERY_MS,
      run: () => {
        for (const coordinator of this.#partitions.active()) void coordinator.prune();
      },
    });
  }

  get observer(): PartitionObserver {
    return this.#partitions;
  }

  start(): void {
    this.#partitions.start();
    this.#pruning.trigger(PRUNE_EVERY_MS);
  }

  /** Applies a metadata delta, after the replicas have applied it. Deletes the share states of deleted topics. */
  apply(delta: MetadataDelta): void {
    this.#partitions.deleteStrayState();
    const topicIds = new Set(delta.deletedTopics.keys());
    if (topicIds.size === 0) return;
    this.#partitions.whenLoaded((coordinator) => void coordinator.topicsDeleted(topicIds));
  }

  /** Stops the coordinators. Call after the replicas have stopped; resolves when the store is closed. */
  async stop(): Promise<void> {
    this.#pruning.close();
    this.#peers.close();
    await this.#partitions.stop();
  }

  /** Finds the share coordinator of a key, `GROUP:TOPIC-ID:PARTITION`. Creates `__share_group_state` if needed. */
  locate(key: string): Promise<Result<CoordinatorLocation>> {
    return this.#topic.locate(key);
  }
}
