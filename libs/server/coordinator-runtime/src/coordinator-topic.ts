import { changeMetadata, type BrokerConfig, type ControllerCaller } from '@milena/broker-lifecycle';
import { createTopicsRpc } from '@milena/cluster-protocol';
import { withoutDynamicConfigs } from '@milena/config-schema';
import {
  isActiveBroker,
  type OFFSETS_TOPIC,
  type SHARE_STATE_TOPIC,
  type TRANSACTION_TOPIC,
  type MetadataImage,
} from '@milena/metadata';
import { failure, groupPartition, NO_NODE, success, type Result } from '@milena/model';

/** The result of a coordinator lookup. */
export interface CoordinatorLocation {
  /** The broker that leads the key's partition of the coordinator topic. */
  readonly nodeId: number;
}

/** How long a coordinator lookup waits for the topic to be created. After that, the client retries. */
const CREATION_WAIT_MS = 5_000;

export interface CoordinatorTopicOptions extends ControllerCaller {
  readonly config: BrokerConfig;
  readonly image: () => MetadataImage;
}

/** The name and configuration of a coordinator topic. `keys` is the common prefix of its broker config keys. */
export interface CoordinatorTopicKind {
  readonly name: typeof OFFSETS_TOPIC | typeof TRANSACTION_TOPIC | typeof SHARE_STATE_TOPIC;
  readonly keys: 'offsets.topic' | 'transaction.state.log' | 'share.coordinator.state.topic';
  /** The broker config that sets the topic's `min.insync.replicas`. */
  readonly minIsrKey: 'min.insync.replicas' | 'transaction.state.log.min.isr' | 'share.coordinator.state.topic.min.isr';
  readonly cleanupPolicy: 'compact' | 'delete';
  readonly configs: readonly { readonly name: string; readonly value: string }[];
}

/** A coordinator's internal topic: maps keys to partitions and their leaders, and creates the topic on first use. */
export class CoordinatorTopic {
  #creation: Promise<void> | undefined;

  constructor(
    private readonly options: CoordinatorTopicOptions,
    private readonly kind: CoordinatorTopicKind,
  ) {}

  get exists(): boolean {
    return this.options.image().topicByName(this.kind.name) !== undefined;
  }

  partitionFor(key: string): number {
    const { config, image } = this.options;
    const topic = image().topicByName(this.kind.name);
    if (topic !== undefined) return groupPartition(key, topic);
    const partitionCount = config.server.number(`${this.kind.keys}.num.partitions`);
    return groupPartition(key, { partitionCount, hasLegacyKeyHash: false });
  }

  /**
   * Finds the coordinator of a key, such as a group id or transactional id. Returns COORDINATOR_NOT_AVAILABLE if its
   * partition has no leader.
   */
  async locate(key: string): Promise<Result<CoordinatorLocation>> {
    const { image } = this.options;
    if (!this.exists) await this.#created();
    const nodeId = image().topicByName(this.kind.name)?.partition(this.partitionFor(key))?.leader ?? NO_NODE;
    if (nodeId !== NO_NODE && isActiveBroker(image().broker(nodeId))) return success({ nodeId });
    const reason = this.exists
      ? `its partition of ${this.kind.name} has no leader`
      : `${this.kind.name} could not be created yet; see the broker's log`;
    return failure('COORDINATOR_NOT_AVAILABLE', `'${key}' has no coordinator: ${reason}`);
  }

  /** Waits for the topic creation in progress, or starts one. */
  async #created(): Promise<void> {
    this.#creation ??= this.#create().finally(() => (this.#creation = undefined));
    await this.#creation;
  }

  /**
   * The replication factor to request. A configured one is never lowered: the controller rejects it until enough brokers are
   * registered. The default is lowered to the number of registered brokers, fenced ones included, so that a small cluster
   * works without configuration, but not below a configured minimum ISR, which the replica count would cap.
   */
  #replicationFactor(): number {
    const { server } = this.options.config;
    const { keys, minIsrKey } = this.kind;
    const replicationFactor = server.number(`${keys}.replication.factor`);
    if (server.isGiven(`${keys}.replication.factor`)) return replicationFactor;
    const minIsr = server.isGiven(minIsrKey) ? withoutDynamicConfigs(server).number(minIsrKey) : 1;
    return Math.min(replicationFactor, Math.max(minIsr, this.options.image().brokers().length));
  }

  async #create(): Promise<void> {
    const { config, image, platform } = this.options;
    const { server, nodeId } = config;
    if (!image().brokers().some(isActiveBroker)) return;
    const replicationFactor = this.#replicationFactor();
    const topic = {
      name: this.kind.name,
      partitions: server.number(`${this.kind.keys}.num.partitions`),
      replicationFactor,
      assignments: [],
      configs: [
        { name: 'cleanup.policy', value: this.kind.cleanupPolicy },
        { name: 'segment.bytes', value: String(server.number(`${this.kind.keys}.segment.bytes`)) },
        ...this.kind.configs,
      ],
    };
    const request = {
      principal: `User:broker-${nodeId}`,
      topics: [topic],
      validateOnly: false,
      timeoutMs: CREATION_WAIT_MS,
    };
    const response = await changeMetadata({ broker: this.options, trace: undefined }, createTopicsRpc, request);
    const result = response.ok ? response.value.topics[0]?.result : response;
    if (result === undefined) return;
    const key = `${this.kind.keys}.replication.factor` as const;
    const fields = { topic: this.kind.name, key, replicationFactor };
    if (result.ok && replicationFactor < server.number(key)) {
      platform.logger.warn('created internal topic with a lower replication factor than the default', fields);
    } else if (!result.ok && result.error.code !== 'TOPIC_ALREADY_EXISTS') {
      platform.logger.warn('failed to create internal topic; retrying when a request needs it', {
        ...fields,
        error: result.error.message,
      });
    }
  }
}
