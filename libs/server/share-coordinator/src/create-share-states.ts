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
import type { Connector, Timer } from '@milena/platform';
import type { BrokerReplicas, PartitionObserver } from '@milena/replica-manager';
import { decodeShareStateRecord, shareKey, ShareStatesImage } from '@milena/share-partitions';
import { ActiveShareStates, type ShareStateParts } from './active-share-states';
import { KeptAnywhere } from './kept-anywhere';
import { KeptHere } from './kept-here';
import type { ShareStateKeeper, ShareStates } from './share-states';

/** How often logs are looked at that may have become long. */
const PRUNE_EVERY_MS = 300_000;

/** What the coordinators of a broker are made from. */
export interface ShareStatesOptions extends CoordinatorTopicOptions {
  readonly connector: Connector;
  /** The broker's log directory; the store has a folder of its own in it. */
  readonly logDirectoryPath: string;
  /** Asked when the first partition is led here, not before. */
  readonly replicas: () => Pick<BrokerReplicas, 'appendForBroker'>;
}

/** The share coordinators of a broker: what the rest of it sees, and what the broker itself drives. */
export interface HostedShareStates extends ShareStates {
  readonly observer: PartitionObserver;
  start(): void;
  /** Takes in what changed in the metadata, after the replicas have: states of deleted topics go. */
  apply(delta: MetadataDelta): void;
  /** Ends when the replicas have ended; resolves when the store is closed. */
  stop(): Promise<void>;
}

/** Makes the share coordinators of a broker. */
export function createShareStates(options: ShareStatesOptions): HostedShareStates {
  return new Coordinators(options);
}

class Coordinators implements HostedShareStates {
  readonly here: ShareStateKeeper;
  readonly anywhere: ShareStateKeeper;
  readonly #topic: CoordinatorTopic;
  readonly #partitions: CoordinatorPartitions<ShareStatesImage, ActiveShareStates>;
  readonly #peers: BrokerPeers;
  #pruning: Timer | undefined;

  constructor(private readonly options: ShareStatesOptions) {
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
        createCoordinator: (partition, image) => new ActiveShareStates(parts, partition, image),
      },
      `${logDirectoryPath}/.share-state`,
    );
    this.#peers = new BrokerPeers(options, 'share groups');
    this.here = new KeptHere((key) => {
      if (!this.#topic.exists) return 'COORDINATOR_NOT_AVAILABLE';
      return this.#partitions.coordinator(this.#topic.partitionFor(shareKey(key)));
    });
    const locate = (key: string): Promise<Result<CoordinatorLocation>> => this.locate(key);
    this.anywhere = new KeptAnywhere({ ...platform, nodeId, locate, here: this.here, peers: this.#peers, timeoutMs });
  }

  get observer(): PartitionObserver {
    return this.#partitions;
  }

  start(): void {
    this.#partitions.start();
    this.#pruneLater();
  }

  #pruneLater(): void {
    this.#pruning = this.options.platform.timers.after(PRUNE_EVERY_MS, () => {
      for (const coordinator of this.#partitions.active()) void coordinator.prune();
      this.#pruneLater();
    });
  }

  apply(delta: MetadataDelta): void {
    this.#partitions.forgetStrays();
    const topicIds = new Set(delta.deletedTopics.keys());
    if (topicIds.size === 0) return;
    this.#partitions.whenLoaded((coordinator) => void coordinator.topicsDeleted(topicIds));
  }

  async stop(): Promise<void> {
    this.#pruning?.cancel();
    this.#peers.close();
    await this.#partitions.stop();
  }

  locate(key: string): Promise<Result<CoordinatorLocation>> {
    return this.#topic.locate(key);
  }
}
