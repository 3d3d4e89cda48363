import { createTopicsRpc } from '@milena/cluster-protocol';
import { groupPartition } from '@milena/coordinator';
import {
  isActiveBroker,
  type OFFSETS_TOPIC,
  type SHARE_STATE_TOPIC,
  type TRANSACTION_TOPIC,
  type MetadataImage,
} from '@milena/metadata';
import { failure, NO_NODE, success, type Result } from '@milena/model';
import { changeMetadata, type ControllerCaller } from '../api/controller-call';
import type { BrokerConfig } from '../broker-config';
import type { CoordinatorLocation } from './group-coordinators';

/** How long somebody who looks for a coordinator waits for the topic to come into being; what takes longer clients ask for again. */
const CREATION_WAIT_MS = 5_000;

/** What the topic is found and created with. */
export interface CoordinatorTopicOptions extends ControllerCaller {
  readonly config: BrokerConfig;
  readonly image: () => MetadataImage;
}

/** How a coordinated topic is made: Kafka's keys begin alike. */
export interface CoordinatorTopicKind {
  readonly name: typeof OFFSETS_TOPIC | typeof TRANSACTION_TOPIC | typeof SHARE_STATE_TOPIC;
  readonly keys: 'offsets.topic' | 'transaction.state.log' | 'share.coordinator.state.topic';
  readonly cleanupPolicy: 'compact' | 'delete';
  readonly configs: readonly { readonly name: string; readonly value: string }[];
}

/** A topic whose partitions are coordinated by their leaders: which one holds a key, who leads it, and its creation on first use. */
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
    const partitions = topic?.partitionCount ?? config.server.number(`${this.kind.keys}.num.partitions`);
    return groupPartition(key, partitions);
  }

  /** Who leads the partition of a group or transactional id; COORDINATOR_NOT_AVAILABLE when nobody does. */
  async locate(key: string): Promise<Result<CoordinatorLocation>> {
    const { image } = this.options;
    if (!this.exists) await this.#created();
    const nodeId = image().topicByName(this.kind.name)?.partition(this.partitionFor(key))?.leader ?? NO_NODE;
    if (nodeId !== NO_NODE && isActiveBroker(image().broker(nodeId))) return success({ nodeId });
    return failure('COORDINATOR_NOT_AVAILABLE', `nobody leads the partition of '${key}' at present`);
  }

  /** Waits for the creation under way, or begins one. */
  async #created(): Promise<void> {
    this.#creation ??= this.#create().finally(() => (this.#creation = undefined));
    await this.#creation;
  }

  async #create(): Promise<void> {
    const { config, image, platform } = this.options;
    const { server, nodeId } = config;
    const brokers = image().brokers().filter(isActiveBroker).length;
    const replicationFactor = Math.min(server.number(`${this.kind.keys}.replication.factor`), brokers);
    if (replicationFactor === 0) return;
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
    const answer = await changeMetadata({ broker: this.options, trace: undefined }, createTopicsRpc, request);
    const result = answer.ok ? answer.value.topics[0]?.result : answer;
    if (result === undefined || result.ok || result.error.code === 'TOPIC_ALREADY_EXISTS') return;
    platform.logger.warn('coordinator topic was not created', { topic: this.kind.name, error: result.error.message });
  }
}
