import { consumeInGroup, Fetcher, KafkaClient, Producer, readRecords, type Assignment } from '@milena/kafka-client';
import { success, topicPartitionName, type Endpoint, type Result, type TopicPartition } from '@milena/model';
import { sleep } from '@milena/platform';
import { memoryCompressor, type SeededRandom } from '@milena/platform/testing';
import { KafkaClient as ReferenceClient } from '../../clients/kafka-client';
import { KAFKA_PACKETS, packetConnectorOf } from '../../clients/packet-connector';
import type { World } from '../../world';
import { readToEnd } from './partition-reader';
import { ProducedHistory } from './produced-history';

const SESSION_TIMEOUT_MS = 3_000;
const PAUSE_MS_MAX = 200;
const MEMBER_RUN_MS_MAX = 8_000;
/** Short enough that some sends fail with an unknown outcome. */
const SHORT_RETRY_MS = 500;
/** What the client may report when it stops retrying: a total outage, or brokers that have not loaded the metadata. */
const OUTAGE_ERRORS: readonly string[] = ['BROKER_NOT_AVAILABLE', 'UNKNOWN_TOPIC_OR_PARTITION'];

export interface ClientTrafficOptions {
  readonly world: World;
  readonly bootstrap: readonly Endpoint[];
  readonly topic: string;
  readonly partitions: readonly TopicPartition[];
}

/**
 * Runs the production Kafka client: two idempotent producers, a reader of all partitions, and a group whose two members
 * restart. The final log is read with the simulation's own client, which shares no code with it.
 */
export class ClientTraffic {
  readonly history: ProducedHistory;
  readonly #random: SeededRandom;
  readonly #stopReading = new AbortController();
  /** By consumer and partition: the offset after the last record that the consumer has received. */
  readonly #reached = new Map<string, number>();
  #isProducing = true;

  constructor(private readonly options: ClientTrafficOptions) {
    this.history = new ProducedHistory(options.world);
    this.#random = options.world.random.fork('client traffic');
  }

  /** Produces and consumes. Resolves after `stop`, when every producer has had a batch acknowledged in each partition. */
  async run(): Promise<void> {
    const { partitions } = this.options;
    const reader = this.#fetcher(this.#client('reader', Infinity), this.#stopReading.signal);
    for (const partition of partitions) void this.#tail(reader, partition);
    for (const name of ['member-1', 'member-2']) void this.#runMember(name);
    const producing = [Infinity, SHORT_RETRY_MS].flatMap((retryMs, index) => {
      const producer = new Producer(this.#client(`p${index}`, retryMs), { acks: -1, compression: 'none' });
      return partitions.map((partition) => this.#produce(producer, `p${index}`, partition));
    });
    await Promise.all(producing);
  }

  stop(): void {
    this.#isProducing = false;
  }

  /** Checks the final log, and resolves when the reader and the group have received all of it. */
  async conclude(): Promise<void> {
    const { world, bootstrap, partitions } = this.options;
    const reference = new ReferenceClient(world, bootstrap, 'checker');
    for (const partition of partitions) {
      const keys = ['reader', 'group'].map((consumer) => keyOf(consumer, partition));
      const values = await readToEnd(world, reference, partition);
      this.history.concludes(partition, values);
      while (keys.some((key) => (this.#reached.get(key) ?? 0) < values.size)) await sleep(world.time.timers, 50);
    }
    this.#stopReading.abort();
  }

  async #produce(producer: Producer, name: string, partition: TopicPartition): Promise<void> {
    // A failed batch may be missing or late, so the records after it are numbered as those of a new producer.
    let failures = 0;
    for (let sequence = 0; ;) {
      const isLast = !this.#isProducing;
      const values = Array.from({ length: 1 + this.#random.below(3) }, () => `${name}.${failures}:${sequence++}`);
      const records = values.map((value) => ({ value: Buffer.from(value) }));
      const sent = await producer.send(partition, records);
      if (sent.ok) {
        this.history.acked(partition, sent.value, values, name);
        if (isLast) return;
      } else {
        this.options.world.mark('a send of the client failed');
        failures += 1;
        sequence = 0;
      }
      await sleep(this.options.world.time.timers, this.#random.below(PAUSE_MS_MAX));
    }
  }

  async #tail(fetcher: Fetcher, partition: TopicPartition): Promise<void> {
    const { signal } = this.#stopReading;
    while (!signal.aborted) {
      const from = this.#reached.get(keyOf('reader', partition)) ?? 0;
      const read = await this.#read(fetcher, 'reader', { ...partition, from }, () => undefined);
      if (!signal.aborted) this.#checkFailure('reader', read);
    }
  }

  async #runMember(name: string): Promise<void> {
    const { world, topic } = this.options;
    while (!this.#stopReading.signal.aborted) {
      const client = this.#client(name, Infinity);
      const stopped = new AbortController();
      const { signal } = stopped;
      world.time.timers.after(this.#random.below(MEMBER_RUN_MS_MAX), () => this.#isProducing && stopped.abort());
      const group = { groupId: 'clients', topics: [topic], sessionTimeoutMs: SESSION_TIMEOUT_MS, signal };
      const outcome = await consumeInGroup(client, group, (assignment) => this.#consume(client, assignment));
      client.close();
      if (!signal.aborted) this.#checkFailure(name, outcome);
    }
  }

  #consume(client: KafkaClient, { partitions, signal, advance }: Assignment): Promise<Result<void>> {
    const fetcher = this.#fetcher(client, signal);
    const reading = partitions.map(({ committed: from = 0, ...partition }) => {
      if (from > 0) this.options.world.mark('a member of the client resumed at a committed offset');
      if (from > (this.#reached.get(keyOf('group', partition)) ?? 0))
        this.options.world.report('KC2 a group skips no record', `${topicPartitionName(partition)} resumes at ${from}`);
      return this.#read(fetcher, 'group', { ...partition, from }, (next) => advance(partition, next));
    });
    const revoked = new Promise<Result<void>>((resolve) => {
      signal.addEventListener('abort', () => resolve(success(undefined)));
    });
    return Promise.race([revoked, ...reading]);
  }

  #read(
    fetcher: Fetcher,
    consumer: string,
    range: TopicPartition & { readonly from: number },
    advance: (next: number) => void,
  ): Promise<Result<void>> {
    let expected = range.from;
    return readRecords(fetcher, { ...range, until: Infinity }, (records, next) => {
      for (const { offset, value } of records) {
        const text = `the ${consumer} of ${topicPartitionName(range)} got offset ${offset}, not ${expected}`;
        if (offset !== expected) this.options.world.report('KC1 records arrive once and in order', text);
        this.history.read(range, offset, value?.toString() ?? '', consumer);
        expected += 1;
      }
      this.#reach(consumer, range, expected);
      advance(next);
    });
  }

  #reach(consumer: string, partition: TopicPartition, end: number): void {
    const key = keyOf(consumer, partition);
    this.#reached.set(key, Math.max(end, this.#reached.get(key) ?? 0));
  }

  #checkFailure(name: string, outcome: Result<void>): void {
    if (!outcome.ok && OUTAGE_ERRORS.includes(outcome.error.code)) return;
    const text = outcome.ok ? 'no error' : `${outcome.error.code}: ${outcome.error.message}`;
    this.options.world.report('KC3 only an outage ends a consumer', `${name} ended with ${text}`);
  }

  #fetcher(client: KafkaClient, signal: AbortSignal): Fetcher {
    return new Fetcher(client, { isolation: 'read_committed', partitionBytesMax: 1_024, signal });
  }

  #client(clientId: string, retryMs: number): KafkaClient {
    const { world, bootstrap } = this.options;
    const { clock, timers } = world.time;
    return new KafkaClient({
      platform: { clock, timers, random: this.#random, compressor: memoryCompressor },
      connector: packetConnectorOf(world.outside, timers, KAFKA_PACKETS),
      bootstrap,
      clientId,
      sasl: undefined,
      connectTimeoutMs: 1_000,
      retryMs,
      onRetry: ({ code, message }) => world.logger.debug('retrying', { host: clientId, code, reason: message }),
    });
  }
}

function keyOf(consumer: string, partition: TopicPartition): string {
  return `${consumer} ${topicPartitionName(partition)}`;
}
