import { incrementalAlterConfigsRpc } from '@milena/cluster-protocol';
import type { ActiveControllerChannel } from '@milena/controller-client';
import type { MetadataImage } from '@milena/metadata';
import { uuidFromBytes, type Endpoint, type Uuid } from '@milena/model';
import type { SeededRandom } from '@milena/platform/testing';
import { createQuorumCheckers } from '../checkers/quorum-checkers';
import type { ReferenceMetadata } from '../checkers/reference-metadata';
import { KafkaClient } from '../clients/kafka-client';
import type { DurabilityGuarantee } from '../durability-guarantee';
import { ClusterFaults } from '../faults/cluster-faults';
import { scopeWorld } from '../scope-world';
import { callController } from '../workload/call-controller';
import { channelFromOutside } from '../workload/channel-from-outside';
import { createTopics, type TopicOfCluster } from '../workload/topics-of-cluster';
import type { World } from '../world';
import type { BrokerNode } from './broker-node';
import { createClusterNodes, type ClusterNodes, type ClusterNodesOptions } from './cluster-nodes';
import { drawDiskReads } from './disk-reads';

/** Options of `NamedCluster`. */
export type NamedClusterOptions = Pick<
  ClusterNodesOptions,
  'world' | 'plant' | 'controllerKeys' | 'brokerKeys' | 'beforeBrokerChange'
> & { readonly name: string };

/** One of several clusters in a world: 1 or 3 controllers and 3 brokers, which have the same node ids in every cluster. */
export class NamedCluster {
  /** The world with this cluster's own host names, choices and random numbers. */
  readonly world: World;
  readonly id: Uuid;
  readonly nodes: ClusterNodes;
  readonly truth: ReferenceMetadata;
  /** Returns the latest committed metadata image, even while no controller is running. */
  readonly image = (): MetadataImage => this.truth.image;
  readonly #random: SeededRandom;

  constructor(options: NamedClusterOptions) {
    const world = scopeWorld(options.world, options.name);
    const random = world.random.fork('nodes');
    const checkers = createQuorumCheckers(world);
    const { readLatencyMs, brokerKeys } = drawDiskReads(world);
    this.world = world;
    this.#random = random;
    this.id = uuidFromBytes(random.bytes(16));
    this.truth = checkers.truth;
    this.nodes = createClusterNodes({
      ...options,
      ...(readLatencyMs && { readLatencyMs }),
      world,
      random,
      checkers,
      clusterId: this.id,
      brokerKeys: { ...brokerKeys, ...options.brokerKeys },
    });
  }

  get brokers(): readonly BrokerNode[] {
    return this.nodes.brokers;
  }

  get bootstrap(): readonly Endpoint[] {
    return this.brokers.map(({ endpoint }) => endpoint);
  }

  get #controllers(): readonly Endpoint[] {
    return this.nodes.controllers.map(({ endpoint }) => endpoint);
  }

  /** Formats the disks, which advances virtual time, and starts the machines. */
  async start(): Promise<void> {
    const { controllers, brokers } = this.nodes;
    const { time } = this.world;
    const voters = controllers.map(({ asVoter }) => asVoter);
    for (const node of controllers) await time.resolve(node.format({ kind: 'initial', voters }));
    for (const node of brokers) await time.resolve(node.format());
    for (const { machine } of [...controllers, ...brokers]) machine.start();
  }

  /** Powers all machines off for good. */
  destroy(): void {
    for (const { machine } of [...this.nodes.controllers, ...this.brokers]) machine.retire();
  }

  /** Reboots the machines on which a sync has failed. Their processes might otherwise exit long after the faults. */
  rebootAfterDiskErrors(): void {
    for (const { machine } of [...this.nodes.controllers, ...this.brokers]) {
      if (machine.hasFailedSync) void machine.repair(() => Promise.resolve());
    }
  }

  client(name: string): KafkaClient {
    return new KafkaClient(this.world, this.bootstrap, name);
  }

  /** Creates a channel to the active controller for the client `name`. */
  channel(name: string): ActiveControllerChannel {
    return channelFromOutside({ world: this.world, random: this.#random.fork(name), controllers: this.#controllers });
  }

  createTopics(topics: readonly TopicOfCluster[]): Promise<void> {
    return createTopics(
      { world: this.world, random: this.#random.fork('topics'), controllers: this.#controllers },
      topics,
    );
  }

  /** Sets cluster-wide defaults of broker configs, in a cluster without faults. */
  async setDefaults(configs: Readonly<Record<string, string>>): Promise<void> {
    const changes = Object.entries(configs).map(([name, value]) => ({ name, operation: 'SET' as const, value }));
    const outcome = await callController(this.channel('defaults'), incrementalAlterConfigsRpc, {
      principal: 'User:simulation',
      validateOnly: false,
      timeoutMs: 2_000,
      resources: [{ resource: { type: 'BROKER', name: '' }, changes }],
    });
    if (!outcome.hasResponse || outcome.response.resources[0]?.result.ok !== true)
      throw new Error(`failed to set the defaults of a cluster: ${JSON.stringify(outcome)}`);
  }

  /** Creates the faults of `cluster`. The leader of the first partition of `topic` is isolated most often. */
  createFaults(promise: DurabilityGuarantee, topic: string): ClusterFaults {
    const { world, image } = this;
    const leader = (): string | undefined =>
      this.brokers.find(({ nodeId }) => nodeId === image().topicByName(topic)?.partition(0)?.leader)?.host;
    return new ClusterFaults({ ...this.nodes, world, random: this.#random, promise, image, leader });
  }
}
