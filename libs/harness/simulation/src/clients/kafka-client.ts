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
import type { World } from '../world';
import { KafkaConnection } from './kafka-connection';

const CALL_TIMEOUT_MS = 1_500;

/** One partition as a metadata answer described it. */
type PartitionMetadata = ResponseOf<typeof metadata>['topics'][number]['partitions'][number];

/**
 * A client of the Kafka protocol on the simulated network: real frames to whichever broker leads, metadata asked for anew
 * when something fails. An undefined answer means that nobody knows whether the request was carried out.
 */
export class KafkaClient {
  /** By broker; requests to one broker share a connection and do not wait for each other's answers. */
  readonly #connections = new Map<string, KafkaConnection>();
  readonly #brokers = new Map<number, Endpoint>();
  /** By topic and partition: the newest leader epoch's state, and whose it is. */
  readonly #partitions = new Map<string, PartitionMetadata & { readonly topicId: Uuid }>();
  #correlationId = 0;
  #nextBootstrap = 0;

  constructor(
    private readonly world: World,
    private readonly bootstrap: readonly Endpoint[],
    private readonly name: string,
  ) {}

  /** Endpoint of a partition's leader as last heard. */
  leader(topic: string, partition: number): Endpoint | undefined {
    const found = this.#partitions.get(topicPartitionName({ topic, partition }));
    return found === undefined ? undefined : this.#brokers.get(found.leaderId);
  }

  /** Leader epoch of a partition as last heard; NO_EPOCH before that. */
  leaderEpoch(topicPartition: TopicPartition): number {
    return this.#partitions.get(topicPartitionName(topicPartition))?.leaderEpoch ?? NO_EPOCH;
  }

  /** Id of a topic as last heard. */
  topicId(topic: string): Uuid | undefined {
    return this.#partitions.get(topicPartitionName({ topic, partition: 0 }))?.topicId;
  }

  /** Brokers in sync with a partition as last heard. */
  inSync(topic: string, partition: number): readonly number[] {
    return this.#partitions.get(topicPartitionName({ topic, partition }))?.isrNodes ?? [];
  }

  /** Asks the next broker in turn who leads what. */
  async refresh(topics: readonly string[]): Promise<void> {
    const broker = this.bootstrap[this.#nextBootstrap++ % this.bootstrap.length];
    if (broker === undefined) return;
    const asked = topics.map((name) => ({ name, topicId: ZERO_UUID }));
    const answer = await this.call(broker, metadata, 12, { topics: asked, allowAutoTopicCreation: false });
    if (answer === undefined) return;
    for (const { nodeId, host, port } of answer.brokers) this.#brokers.set(nodeId, { host, port });
    for (const { name, topicId, errorCode, partitions } of answer.topics) {
      if (name === null || errorCode !== 0) continue;
      for (const partition of partitions) this.#learn(name, { topicId, ...partition });
    }
  }

  /**
   * A broker that is cut off may still tell of a former leader: an older leader epoch is not believed (KIP-320), unless it
   * is of another topic under that name.
   */
  #learn(topic: string, state: PartitionMetadata & { readonly topicId: Uuid }): void {
    const name = topicPartitionName({ topic, partition: state.partitionIndex });
    const known = this.#partitions.get(name);
    const isOlder = known?.topicId === state.topicId && state.leaderEpoch < known.leaderEpoch;
    if (!isOlder) this.#partitions.set(name, state);
  }

  /** Sends one request and waits for its answer. */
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
    const answer = await connection.ask(request, timeoutMs);
    if (answer === undefined) return undefined;
    const response = api.decodeResponse(apiVersion, answer);
    if (response.correlationId !== correlationId) {
      this.world.violated(
        'S6 one answer per request',
        `${this.name} asked ${correlationId}, was answered ${response.correlationId}`,
      );
    }
    return response.body;
  }

  /** Closes all connections, as the end of the client's process does. */
  disconnect(): void {
    for (const connection of this.#connections.values()) connection.close();
  }

  pause(ms: number): Promise<void> {
    return new Promise((resolve) => this.world.time.timers.after(ms, resolve));
  }
}
