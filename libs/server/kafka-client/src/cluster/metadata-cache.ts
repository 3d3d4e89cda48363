import { metadata, type ResponseOf } from '@milena/kafka-protocol';
import {
  failure,
  success,
  topicPartitionName,
  ZERO_UUID,
  type Endpoint,
  type Result,
  type TopicPartition,
  type Uuid,
} from '@milena/model';
import { pause, type Platform } from '@milena/platform';
import { responseResult } from '../response-result';
import type { ConnectionPool } from './connection-pool';

const REFRESH_INTERVAL_MS_MIN = 100;
/** Age at which metadata in use is refreshed without a failure: to find new partitions, and to leave a deposed leader. */
const AGE_MS_MAX = 30_000;

/** The leader of a partition. */
export interface Leader {
  readonly topicId: Uuid;
  readonly endpoint: Endpoint;
  readonly epoch: number;
  /** The ids of the partition's replicas, including the leader. */
  readonly replicas: readonly number[];
}

type ReportedTopic = ResponseOf<typeof metadata>['topics'][number];

interface Topic {
  readonly id: Uuid;
  readonly partitions: ReadonlyMap<number, ReportedTopic['partitions'][number]>;
}

/** The partitions and leaders of the topics that a client has used. It never creates a topic. */
export class MetadataCache {
  /** By name; undefined until a response has covered the topic. */
  readonly #topics = new Map<string, Result<Topic> | undefined>();
  /** Names of the partitions whose cached leader has failed. */
  readonly #stale = new Set<string>();
  #refreshing: Promise<Result<void>> | undefined;
  #requestedMs = -Infinity;

  constructor(
    private readonly pool: ConnectionPool,
    private readonly platform: Pick<Platform, 'clock' | 'timers'>,
    private readonly closed: AbortSignal,
  ) {}

  /** Returns the number of partitions of a topic, or the topic's error. */
  async partitionCount(topic: string): Promise<Result<number>> {
    const found = await this.#topic(topic, () => true);
    return found.ok ? success(found.value.partitions.size) : found;
  }

  /** Returns the number of partitions of a topic without waiting for a broker; 0 if it is unknown. */
  cachedPartitionCount(topic: string): number {
    this.#refreshIfOld();
    const cached = this.#topics.get(topic);
    return cached?.ok === true ? cached.value.partitions.size : 0;
  }

  /** Whether the cache has a leader for a partition. Does not wait for a broker. */
  hasLeader(partition: TopicPartition): boolean {
    const cached = this.#topics.get(partition.topic);
    return cached?.ok === true && this.#leaderIn(cached.value, partition).ok;
  }

  /** Returns the leader of a partition. It waits for a refresh only if the cache has no usable leader. */
  async leader(partition: TopicPartition): Promise<Result<Leader>> {
    const isUsable = (topic: Topic) =>
      !this.#stale.has(topicPartitionName(partition)) && this.#leaderIn(topic, partition).ok;
    const found = await this.#topic(partition.topic, isUsable);
    return found.ok ? this.#leaderIn(found.value, partition) : found;
  }

  /**
   * Requests the leader of a partition, and does not cache its topic. It is for a caller that visits each of many topics
   * once: `leader` would request all earlier topics again with each new one.
   */
  async uncachedLeader(partition: TopicPartition): Promise<Result<Leader>> {
    const reported = await this.#request([partition.topic]);
    const topic = reported.ok ? merged(undefined, reported.value.get(partition.topic)) : reported;
    return topic.ok ? this.#leaderIn(topic.value, partition) : topic;
  }

  /** Makes the next lookup of this partition's leader refresh the metadata. */
  invalidate(partition: TopicPartition): void {
    this.#stale.add(topicPartitionName(partition));
  }

  /** Requests the brokers and all used topics. Concurrent calls share one request. */
  refresh(): Promise<Result<void>> {
    this.#refreshing ??= this.#load().finally(() => (this.#refreshing = undefined));
    return this.#refreshing;
  }

  async #topic(name: string, isUsable: (topic: Topic) => boolean): Promise<Result<Topic>> {
    const cached = this.#topics.get(name);
    if (cached?.ok === true && isUsable(cached.value)) {
      this.#refreshIfOld();
      return cached;
    }
    this.#topics.set(name, cached);
    // A refresh that was already in flight does not cover a new topic, but the next one does.
    for (;;) {
      const refreshed = await this.refresh();
      const topic = refreshed.ok ? this.#topics.get(name) : refreshed;
      if (topic !== undefined) return topic;
    }
  }

  #refreshIfOld(): void {
    if (this.#refreshing !== undefined || this.platform.clock.monotonicMs() - this.#requestedMs < AGE_MS_MAX) return;
    this.pool.rotate();
    // After a failure the cache stays in use, and the requests that it misdirects refresh it.
    void this.refresh().then(() => undefined);
  }

  #leaderIn({ id, partitions }: Topic, partition: TopicPartition): Result<Leader> {
    const name = topicPartitionName(partition);
    const state = partitions.get(partition.partition);
    if (state === undefined) return failure('UNKNOWN_TOPIC_OR_PARTITION', `partition ${name} does not exist`);
    const endpoint = this.pool.brokers.get(state.leaderId);
    if (endpoint === undefined) return failure('LEADER_NOT_AVAILABLE', `partition ${name} has no leader`);
    return success({ topicId: id, endpoint, epoch: state.leaderEpoch, replicas: state.replicaNodes });
  }

  async #load(): Promise<Result<void>> {
    const { clock, timers } = this.platform;
    await pause(timers, Math.max(0, this.#requestedMs + REFRESH_INTERVAL_MS_MIN - clock.monotonicMs()), this.closed);
    this.#requestedMs = clock.monotonicMs();
    const names = [...this.#topics.keys()];
    const reported = await this.#request(names);
    if (!reported.ok) return reported;
    for (const name of names) this.#topics.set(name, merged(this.#topics.get(name), reported.value.get(name)));
    this.#stale.clear();
    return success(undefined);
  }

  async #request(names: readonly string[]): Promise<Result<ReadonlyMap<string | null, ReportedTopic>>> {
    const body = { topics: names.map((name) => ({ name })), allowAutoTopicCreation: false };
    const response = await this.pool.requestAny(metadata, body);
    if (!response.ok) return response;
    const { brokers, topics } = response.value;
    this.pool.brokers = new Map(brokers.map(({ nodeId, host, port }) => [nodeId, { host, port }]));
    return success(new Map(topics.map((topic) => [topic.name, topic])));
  }
}

/** Updates a cached topic. An isolated broker may report former leaders, so older epochs are ignored (KIP-320). */
function merged(cached: Result<Topic> | undefined, reported: ReportedTopic | undefined): Result<Topic> {
  if (reported === undefined) return failure('UNKNOWN_TOPIC_OR_PARTITION', 'the Metadata response lacks the topic');
  const checked = responseResult(reported);
  if (!checked.ok) return checked;
  // The epochs of a re-created topic begin again, and only the topic id reveals that.
  const isSameTopic = cached?.ok === true && cached.value.id === reported.topicId && reported.topicId !== ZERO_UUID;
  const partitions = new Map(isSameTopic ? cached.value.partitions : []);
  for (const state of reported.partitions) {
    const { partitionIndex, leaderEpoch } = state;
    const isOlder = leaderEpoch < (partitions.get(partitionIndex)?.leaderEpoch ?? leaderEpoch);
    if (!isOlder) partitions.set(partitionIndex, state);
  }
  return success({ id: reported.topicId, partitions });
}
