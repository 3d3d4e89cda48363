import {
  changeMetadata,
  serverConfigLayers,
  type BrokerConfig,
  type BrokerPeers,
  type ControllerCaller,
} from '@milena/broker-lifecycle';
import { createTopicsRpc, writeLettersRpc, type DeadLetterBatch } from '@milena/cluster-protocol';
import { layeredServerConfig } from '@milena/config-schema';
import type { GroupConfigs } from '@milena/coordinator-runtime';
import { SHARE_VERSION_FEATURE, type MetadataImage } from '@milena/metadata';
import { configBoolean, NO_EPOCH, NO_NODE, timestampMs, ZERO_OFFSET, type ErrorName } from '@milena/model';
import { pause, RateLimitedWarning, sleep } from '@milena/platform';
import { encodeBatch, type NewRecord } from '@milena/record-batch';
import type { Partition } from '@milena/replica-manager';
import type { UndeliverableRecords } from '@milena/share-partitions';
import { deadLetterRecords, type DeadLetterSource } from './dead-letter-records';

/** The `share.version` feature level that introduces dead-letter queues. */
const DLQ_FEATURE_LEVEL = 2;
/**
 * How long a dead-letter write is retried. The share partition's other acknowledgements wait to be persisted meanwhile.
 */
const WRITE_MS = 5_000;
const RETRY_MS = 100;
/** Delay before a read of the original records is repeated after a storage error. */
const READ_RETRY_MS = 1_000;
/** The topic config that allows a topic to be used as a dead-letter queue. */
const DLQ_ENABLE_CONFIG = 'errors.deadletterqueue.group.enable';

export interface DeadLettersOptions extends ControllerCaller {
  readonly config: BrokerConfig;
  readonly image: () => MetadataImage;
  readonly configs: GroupConfigs;
  readonly peers: Pick<BrokerPeers, 'call'>;
  /** Writes to a partition that this broker leads. */
  readonly writeHere: (letters: DeadLetterBatch, timeoutMs: number) => Promise<ErrorName>;
}

/**
 * Writes a share group's rejected and exhausted records to its dead-letter topic (KIP-1191). This happens before they
 * are persisted as archived, so a leader crash in between causes a duplicate, never a loss. As in Kafka, records are
 * archived even if the write fails. Kafka omits the keys and values that it fails to read; this class waits for them.
 */
export class DeadLetters {
  readonly #unreadable: RateLimitedWarning;
  readonly #unavailable: RateLimitedWarning;

  constructor(private readonly options: DeadLettersOptions) {
    const { logger, clock } = options.platform;
    const monotonicMs = (): number => clock.monotonicMs();
    const warning = (message: string): RateLimitedWarning =>
      new RateLimitedWarning({ logger, monotonicMs, message, linesMax: 10, intervalMs: 60_000 });
    this.#unreadable = warning('failed to read records; writing their dead-letter records without key and value');
    this.#unavailable = warning('failed to read records for the dead-letter topic; acknowledgements wait for a retry');
  }

  /** Resolves early, with dead-letter records missing, if `closed` aborts. The records must not be archived then. */
  async write(
    groupId: string,
    partition: Partition,
    givenUp: readonly UndeliverableRecords[],
    closed: AbortSignal,
  ): Promise<void> {
    const { configs, image, platform } = this.options;
    const topic = configs.own(groupId, 'errors.deadletterqueue.topic.name') ?? '';
    if (givenUp.length === 0 || topic === '' || image().featureLevel(SHARE_VERSION_FEATURE) < DLQ_FEATURE_LEVEL) return;
    const facts = { groupId, ...partition.topicPartition };
    const source: DeadLetterSource = {
      groupId,
      partition,
      closed,
      compressor: platform.compressor,
      copies: () => configBoolean(configs.own(groupId, 'errors.deadletterqueue.copy.record.enable')) === true,
      onUnreadable: (problem) => this.#unreadable.log(() => ({ ...facts, problem })),
      onStorageError: (problem) => {
        this.#unavailable.log(() => ({ ...facts, problem }));
        return pause(platform.timers, READ_RETRY_MS, closed);
      },
    };
    const problem = (await this.#problemOf(topic)) ?? (await this.#writeAll(topic, source, givenUp));
    if (problem !== undefined)
      platform.logger.warn('failed to write dead-letter records; archiving the records anyway', {
        groupId,
        topic,
        problem,
      });
  }

  async #writeAll(
    topic: string,
    source: DeadLetterSource,
    givenUp: readonly UndeliverableRecords[],
  ): Promise<string | undefined> {
    const index = source.partition.topicPartition.partition;
    for (const range of givenUp)
      for await (const letters of deadLetterRecords(source, range)) {
        // The time that a read has taken must not count against the write.
        const untilMs = this.options.platform.clock.monotonicMs() + WRITE_MS;
        const error = await this.#send({ topic, index, untilMs }, letters);
        if (error !== undefined) return error;
      }
    return undefined;
  }

  /** Returns why a topic cannot be used as a dead-letter queue, if so. Creates a missing topic if that is enabled. */
  async #problemOf(topic: string): Promise<string | undefined> {
    const { config, image } = this.options;
    const server = layeredServerConfig(serverConfigLayers(image(), config));
    const prefix = server.text('errors.deadletterqueue.topic.name.prefix') ?? '';
    if (topic.startsWith('__') || !topic.startsWith(prefix))
      return `dead-letter topic names must start with '${prefix}' and must not start with '__'`;
    if (image().topicByName(topic) === undefined) {
      if (!server.boolean('errors.deadletterqueue.auto.create.topics.enable'))
        return 'the topic does not exist and errors.deadletterqueue.auto.create.topics.enable is false';
      const error = await this.#create(topic);
      if (error !== undefined) return error;
    }
    const takesLetters = configBoolean(image().configValue({ type: 'TOPIC', name: topic }, DLQ_ENABLE_CONFIG)) === true;
    return takesLetters ? undefined : `${DLQ_ENABLE_CONFIG} is not true for the topic`;
  }

  async #create(name: string): Promise<string | undefined> {
    const configs = [{ name: DLQ_ENABLE_CONFIG, value: 'true' }];
    const topic = { name, partitions: -1, replicationFactor: -1, assignments: [], configs };
    const principal = `User:broker-${this.options.config.nodeId}`;
    const request = { principal, topics: [topic], validateOnly: false, timeoutMs: WRITE_MS };
    const response = await changeMetadata({ broker: this.options, trace: undefined }, createTopicsRpc, request);
    const result = response.ok ? response.value.topics[0]?.result : response;
    return result === undefined || result.ok || result.error.code === 'TOPIC_ALREADY_EXISTS'
      ? undefined
      : result.error.message;
  }

  /**
   * Sends dead-letter records, splitting an oversized batch. A single oversized record is sent without key and value.
   */
  async #send(place: DeadLetterTarget, letters: readonly NewRecord[]): Promise<ErrorName | undefined> {
    const error = await this.#append(place, letters);
    if (error !== 'MESSAGE_TOO_LARGE') return error === 'NONE' ? undefined : error;
    const first = letters[0];
    const half = letters.length >> 1;
    if (half > 0) return (await this.#send(place, letters.slice(0, half))) ?? this.#send(place, letters.slice(half));
    const isEmpty = first === undefined || (first.value === null && (first.key ?? null) === null);
    return isEmpty ? error : this.#send(place, [{ ...first, key: null, value: null }]);
  }

  async #append({ topic, index, untilMs }: DeadLetterTarget, records: readonly NewRecord[]): Promise<ErrorName> {
    const { clock, timers } = this.options.platform;
    const timestamp = timestampMs(clock.wallMs());
    const batch = { baseOffset: ZERO_OFFSET, partitionLeaderEpoch: NO_EPOCH, timestamp, records };
    for (;;) {
      const leftMs = Math.max(1, untilMs - clock.monotonicMs());
      const error = await this.#appendOnce(topic, index, { batch: encodeBatch(batch), leftMs });
      if (!isRetriable(error) || clock.monotonicMs() + RETRY_MS > untilMs) return error;
      await sleep(timers, RETRY_MS);
    }
  }

  async #appendOnce(
    name: string,
    index: number,
    { batch, leftMs }: { readonly batch: Buffer; readonly leftMs: number },
  ): Promise<ErrorName> {
    const { image, config, peers, writeHere } = this.options;
    const topic = image().topicByName(name);
    if (topic === undefined) return 'UNKNOWN_TOPIC_OR_PARTITION';
    // Use a fixed partition, so that a group's dead letters from one source partition stay in order.
    const partition = index % topic.partitionCount;
    const leader = topic.partition(partition)?.leader ?? NO_NODE;
    if (leader === NO_NODE) return 'LEADER_NOT_AVAILABLE';
    const letters = { topic: name, topicId: topic.id, partition, batch };
    if (leader === config.nodeId) return writeHere(letters, leftMs);
    const responded = await peers.call(leader, writeLettersRpc, letters, { timeoutMs: leftMs });
    return responded.ok ? responded.value : responded.error.code;
  }
}

interface DeadLetterTarget {
  readonly topic: string;
  /** The source partition of the records. */
  readonly index: number;
  readonly untilMs: number;
}

/** Whether a write error is retriable, such as a leader change or too few in-sync replicas. */
function isRetriable(error: ErrorName): boolean {
  return (
    error === 'NOT_LEADER_OR_FOLLOWER' ||
    error === 'LEADER_NOT_AVAILABLE' ||
    error === 'UNKNOWN_TOPIC_OR_PARTITION' ||
    error === 'UNKNOWN_TOPIC_ID' ||
    error === 'NETWORK_EXCEPTION' ||
    error === 'NOT_ENOUGH_REPLICAS' ||
    error === 'NOT_ENOUGH_REPLICAS_AFTER_APPEND' ||
    error === 'KAFKA_STORAGE_ERROR'
  );
}
