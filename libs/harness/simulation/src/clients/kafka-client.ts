import {
  metadata,
  type Api,
  type Fields,
  type Message,
  type MessageInput,
  type ResponseOf,
} from '@milena/kafka-protocol';
import {
  endpointText,
  NO_EPOCH,
  topicPartitionName,
  ZERO_UUID,
  type Endpoint,
  type TopicPartition,
  type Uuid,
} from '@milena/model';
import { sleep } from '@milena/platform';
import type { World } from '../world';
import { KafkaConnection } from './kafka-connection';

const CALL_TIMEOUT_MS = 1_500;

/** One partition of a Metadata response. */
type PartitionMetadata = ResponseOf<typeof metadata>['topics'][number]['partitions'][number];

/**
 * A Kafka client on the simulated network. It sends real frames and caches metadata, which callers refresh after a
 * failure. An undefined response means that the outcome of the request is unknown.
 */
export class KafkaClient {
  /** One connection per broker, on which requests are pipelined. */
  readonly #connections = new Map<string, KafkaConnection>();
  readonly #brokers = new Map<number, Endpoint>();
  /** By topic name and partition: the state with the highest leader epoch seen, and its topic id. */
  readonly #partitions = new Map<string, PartitionMetadata & { readonly topicId: Uuid }>();
  #correlationId = 0;
  #nextBootstrap = 0;

  constructor(
    private readonly world: World,
    private readonly bootstrap: readonly Endpoint[],
    private readonly name: string,
  ) {}

  /** Returns the cached endpoint of a partition's leader. */
  leader(topic: string, partition: number): Endpoint | undefined {
    const found = this.#partitions.get(topicPartitionName({ topic, partition }));
    return found === undefined ? undefined : this.#brokers.get(found.leaderId);
  }

  /** Returns the cached leader epoch of a partition; NO_EPOCH if there is none. */
  leaderEpoch(topicPartition: TopicPartition): number {
    return this.#partitions.get(topicPartitionName(topicPartition))?.leaderEpoch ?? NO_EPOCH;
  }

  /** Returns the cached id of a topic. */
  topicId(topic: string): Uuid | undefined {
    return this.#partitions.get(topicPartitionName({ topic, partition: 0 }))?.topicId;
  }

  /** Returns the cached ISR of a partition. */
  inSync(topic: string, partition: number): readonly number[] {
    return this.#partitions.get(topicPartitionName({ topic, partition }))?.isrNodes ?? [];
  }

  /** Empties the cache of partitions, so that only later Metadata responses count. */
  forgetPartitions(): void {
    this.#partitions.clear();
  }

  /** Refreshes the metadata of `topics` from the next bootstrap broker, round-robin. */
  async refresh(topics: readonly string[]): Promise<void> {
    const broker = this.bootstrap[this.#nextBootstrap++ % this.bootstrap.length];
    if (broker === undefined) return;
    const requested = topics.map((name) => ({ name, topicId: ZERO_UUID }));
    const response = await this.call(broker, metadata, 12, { topics: requested, allowAutoTopicCreation: false });
    if (response === undefined) return;
    for (const { nodeId, host, port } of response.brokers) this.#brokers.set(nodeId, { host, port });
    for (const { name, topicId, errorCode, partitions } of response.topics) {
      if (name === null || errorCode !== 0) continue;
      for (const partition of partitions) this.#learn(name, { topicId, ...partition });
    }
  }

  /**
   * Caches a partition's state. An isolated broker may still report a former leader, so an older leader epoch is
   * ignored (KIP-320), unless the topic id differs.
   */
  #learn(topic: string, state: PartitionMetadata & { readonly topicId: Uuid }): void {
    const name = topicPartitionName({ topic, partition: state.partitionIndex });
    const known = this.#partitions.get(name);
    const isOlder = known?.topicId === state.topicId && state.leaderEpoch < known.leaderEpoch;
    if (!isOlder) this.#partitions.set(name, state);
  }

  /** Sends one request and waits for its response. */
  async call<Q extends Fields, S extends Fields>(
    broker: Endpoint,
    api: Api<Q, S>,
    apiVersion: number,
    body: MessageInput<Q>,
    timeoutMs = CALL_TIMEOUT_MS,
  ): Promise<Message<S> | undefined> {
    const key = endpointText(broker);
    const correlationId = ++this.#correlationId;
    const request = api.encodeRequest({ apiVersion, correlationId, clientId: this.name }, body);
    const known = this.#connections.get(key);
    const connection = known === undefined || known.isOver ? new KafkaConnection(this.world, broker) : known;
    this.#connections.set(key, connection);
    const reply = await connection.send(request, timeoutMs);
    if (reply === undefined) return undefined;
    const response = api.decodeResponse(apiVersion, reply);
    if (response.correlationId !== correlationId) {
      this.world.violated(
        'S6 one response per request',
        `${this.name} sent correlation id ${correlationId}, but the response has ${response.correlationId}`,
      );
    }
    return response.body;
  }

  /** Closes all connections, as when the client process exits. */
  disconnect(): void {
    for (const connection of this.#connections.values()) connection.close();
  }

  pause(ms: number): Promise<void> {
    return sleep(this.world.time.timers, ms);
  }
}
