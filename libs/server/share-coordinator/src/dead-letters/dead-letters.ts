import {
  changeMetadata,
  serverConfigLayers,
  type BrokerConfig,
  type BrokerPeers,
  type ControllerCaller,
} from '@milena/broker-lifecycle';
import { createTopicsRpc, writeLettersRpc, type LetterBatch } from '@milena/cluster-protocol';
import { layeredServerConfig } from '@milena/config-schema';
import type { GroupConfigs } from '@milena/coordinator-runtime';
import { SHARE_VERSION_FEATURE, type MetadataImage } from '@milena/metadata';
import { NO_EPOCH, NO_NODE, timestampMs, ZERO_OFFSET, type ErrorName } from '@milena/model';
import { encodeBatch, type NewRecord } from '@milena/record-batch';
import type { Partition } from '@milena/replica-manager';
import type { GivenUpRecords } from '@milena/share-partitions';
import { letterRecords, type LetterSource } from './letter-records';

/** The level of share.version from which on there are dead letters. */
const LETTERS_SINCE = 2;
/** How long letters are tried to be written: as long, what the group says of other records is not kept. */
const WRITE_MS = 5_000;
const RETRY_MS = 100;
/** A topic says with it that it takes dead letters. */
const TAKES_LETTERS = 'errors.deadletterqueue.group.enable';

/** What letters are written with. */
export interface DeadLettersOptions extends ControllerCaller {
  readonly config: BrokerConfig;
  readonly image: () => MetadataImage;
  readonly configs: GroupConfigs;
  readonly peers: Pick<BrokerPeers, 'ask'>;
  /** Writes to a partition that this broker leads. */
  readonly writeHere: (letters: LetterBatch, timeoutMs: number) => Promise<ErrorName>;
}

/**
 * Writes what a share group gives up to the topic that is configured for it (KIP-1191). That comes before it is kept that nobody
 * gets a record any more, so that a leader that dies in between leaves one letter too many and none too few. What cannot be
 * written is given up all the same, as by Kafka.
 */
export class DeadLetters {
  constructor(private readonly options: DeadLettersOptions) {}

  async write(groupId: string, partition: Partition, givenUp: readonly GivenUpRecords[]): Promise<void> {
    const { configs, image, platform } = this.options;
    const topic = configs.own(groupId, 'errors.deadletterqueue.topic.name') ?? '';
    if (givenUp.length === 0 || topic === '' || image().featureLevel(SHARE_VERSION_FEATURE) < LETTERS_SINCE) return;
    const untilMs = platform.clock.monotonicMs() + WRITE_MS;
    const copies = configs.own(groupId, 'errors.deadletterqueue.copy.record.enable') === 'true';
    const source = { groupId, partition, copies, compressor: platform.compressor };
    const place = { topic, index: partition.topicPartition.partition, untilMs };
    const problem = (await this.#problemOf(topic)) ?? (await this.#writeAll(place, source, givenUp));
    if (problem !== undefined)
      platform.logger.warn('records were given up without a dead letter', { groupId, topic, problem });
  }

  async #writeAll(
    place: LetterPlace,
    source: LetterSource,
    givenUp: readonly GivenUpRecords[],
  ): Promise<string | undefined> {
    for (const range of givenUp)
      for await (const letters of letterRecords(source, range)) {
        const error = await this.#send(place, letters);
        if (error !== undefined) return error;
      }
    return undefined;
  }

  /** Why a topic cannot be written to; one that is missing is made where that is allowed. */
  async #problemOf(topic: string): Promise<string | undefined> {
    const { config, image } = this.options;
    const server = layeredServerConfig(serverConfigLayers(image(), config));
    const prefix = server.text('errors.deadletterqueue.topic.name.prefix') ?? '';
    if (topic.startsWith('__') || !topic.startsWith(prefix))
      return `names of such topics begin with '${prefix}', and never with '__'`;
    if (image().topicByName(topic) === undefined) {
      if (!server.boolean('errors.deadletterqueue.auto.create.topics.enable')) return 'there is no such topic';
      const error = await this.#create(topic);
      if (error !== undefined) return error;
    }
    const takesLetters = image().configValue({ type: 'TOPIC', name: topic }, TAKES_LETTERS) === 'true';
    return takesLetters ? undefined : `${TAKES_LETTERS} is not set for it`;
  }

  async #create(name: string): Promise<string | undefined> {
    const configs = [{ name: TAKES_LETTERS, value: 'true' }];
    const topic = { name, partitions: -1, replicationFactor: -1, assignments: [], configs };
    const principal = `User:broker-${this.options.config.nodeId}`;
    const request = { principal, topics: [topic], validateOnly: false, timeoutMs: WRITE_MS };
    const answer = await changeMetadata({ broker: this.options, trace: undefined }, createTopicsRpc, request);
    const result = answer.ok ? answer.value.topics[0]?.result : answer;
    return result === undefined || result.ok || result.error.code === 'TOPIC_ALREADY_EXISTS'
      ? undefined
      : result.error.message;
  }

  /** Letters that are too much for one batch go in several, and one that is too large by itself goes without its contents. */
  async #send(place: LetterPlace, letters: readonly NewRecord[]): Promise<ErrorName | undefined> {
    const error = await this.#append(place, letters);
    if (error !== 'MESSAGE_TOO_LARGE') return error === 'NONE' ? undefined : error;
    const [first, half] = [letters[0], letters.length >> 1];
    if (half > 0) return (await this.#send(place, letters.slice(0, half))) ?? this.#send(place, letters.slice(half));
    const isEmpty = first === undefined || (first.value === null && (first.key ?? null) === null);
    return isEmpty ? error : this.#send(place, [{ ...first, key: null, value: null }]);
  }

  async #append({ topic, index, untilMs }: LetterPlace, records: readonly NewRecord[]): Promise<ErrorName> {
    const { clock, timers } = this.options.platform;
    const timestamp = timestampMs(clock.wallMs());
    const batch = { baseOffset: ZERO_OFFSET, partitionLeaderEpoch: NO_EPOCH, timestamp, records };
    for (;;) {
      const leftMs = Math.max(1, untilMs - clock.monotonicMs());
      const error = await this.#appendOnce(topic, index, { batch: encodeBatch(batch), leftMs });
      if (!isPassing(error) || clock.monotonicMs() + RETRY_MS > untilMs) return error;
      await new Promise<void>((resolve) => timers.after(RETRY_MS, resolve));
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
    // A group's letters about one partition stay in order.
    const partition = index % topic.partitionCount;
    const leader = topic.partition(partition)?.leader ?? NO_NODE;
    if (leader === NO_NODE) return 'LEADER_NOT_AVAILABLE';
    const letters = { topic: name, topicId: topic.id, partition, batch };
    if (leader === config.nodeId) return writeHere(letters, leftMs);
    const answered = await peers.ask(leader, writeLettersRpc, letters, leftMs);
    return answered.ok ? answered.value : answered.error.code;
  }
}

interface LetterPlace {
  readonly topic: string;
  /** Partition that the records are from. */
  readonly index: number;
  readonly untilMs: number;
}

/** Whether another try may help: somebody else leads, or too few replicas are there. */
function isPassing(error: ErrorName): boolean {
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
