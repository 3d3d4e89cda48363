import type { fetch, RequestInputOf, ResponseOf } from '@milena/kafka-protocol';
import { byTopic } from '@milena/kafka-client';
import type { FetchPosition } from '@milena/mirror';
import type { Uuid } from '@milena/model';
import type { MirroredPartition, SourceLeader } from './mirrored-partition';

type Request = Required<
  Pick<RequestInputOf<typeof fetch>, 'sessionId' | 'sessionEpoch' | 'topics' | 'forgottenTopicsData'>
>;
type Response = ResponseOf<typeof fetch>;

const INT32_MAX = 0x7fffffff;

/** One partition of a Fetch response. */
export type FetchedPart = Response['responses'][number]['partitions'][number];

/** A partition of a fetch session, as the source knows it. */
export interface SessionEntry {
  readonly mirrored: MirroredPartition;
  readonly source: SourceLeader;
  readonly position: FetchPosition;
  /** The number of the last request that covered the partition. */
  round: number;
}

/**
 * The client side of a fetch session (KIP-227), in which idle partitions cost no bytes. If the source grants no session,
 * every request is a full one.
 */
export class SourceFetchSession {
  /** By partition name. */
  readonly #entries = new Map<string, SessionEntry>();
  readonly #topicNames = new Map<Uuid, string>();
  #id = 0;
  /** Epoch 0 makes a full request, which also closes the source's session `#id`. */
  #epoch = 0;
  #round = 0;

  constructor(private readonly partitionBytesMax: number) {}

  /** The partitions that the last request covers, whether it lists them or not. */
  entries(): Iterable<SessionEntry> {
    return this.#entries.values();
  }

  /** Makes the next request a full one. */
  reset(): void {
    this.#epoch = 0;
  }

  /** Builds the request that fetches these partitions. The source fills a full response in their order. */
  request(partitions: readonly MirroredPartition[]): Request {
    // An incremental response omits a partition that has not changed since the source last reported it.
    if (partitions.some(({ isConfirmed, name }) => !isConfirmed && this.#entries.has(name))) this.reset();
    if (this.#epoch === 0) for (const map of [this.#entries, this.#topicNames]) map.clear();
    this.#round += 1;
    const topics: { topic: string; topicId: Uuid; partitions: Request['topics'][number]['partitions'][number][] }[] =
      [];
    for (const mirrored of partitions) {
      const entry = this.#update(mirrored);
      if (entry === undefined) continue;
      const { topic, sourceTopicId: topicId, partition } = mirrored;
      if (topics.at(-1)?.topic !== topic) topics.push({ topic, topicId, partitions: [] });
      topics.at(-1)?.partitions.push({
        partition,
        currentLeaderEpoch: entry.source.epoch,
        fetchOffset: entry.position.offset,
        lastFetchedEpoch: entry.position.epoch,
        partitionMaxBytes: this.partitionBytesMax,
      });
    }
    const forgottenTopicsData = this.#entries.size > partitions.length ? this.#forgetOthers() : [];
    return { sessionId: this.#id, sessionEpoch: this.#epoch, topics, forgottenTopicsData };
  }

  /** Advances the session, and returns the parts of a response without an error. It drops what was not requested. */
  accept({ sessionId, responses }: Response): ReadonlyMap<SessionEntry, FetchedPart> {
    this.#id = sessionId;
    this.#epoch = sessionId === 0 ? 0 : (this.#epoch % INT32_MAX) + 1;
    const parts = new Map<SessionEntry, FetchedPart>();
    for (const { topic, topicId, partitions } of responses) {
      const name = topic === '' ? this.#topicNames.get(topicId) : topic;
      if (name === undefined) continue;
      for (const part of partitions) {
        const entry = this.#entries.get(`${name}-${part.partitionIndex}`);
        if (entry?.mirrored.topic === name) parts.set(entry, part);
      }
    }
    return parts;
  }

  /** Returns the partition's entry if the request must list it. */
  #update(mirrored: MirroredPartition): SessionEntry | undefined {
    const { source, position } = mirrored;
    if (source === undefined) return undefined;
    const known = this.#entries.get(mirrored.name);
    if (known?.position.offset === position.offset && known.position.epoch === position.epoch) {
      known.round = this.#round;
      return undefined;
    }
    const entry = { mirrored, source, position, round: this.#round };
    this.#entries.set(mirrored.name, entry);
    this.#topicNames.set(mirrored.sourceTopicId, mirrored.topic);
    return entry;
  }

  #forgetOthers(): Request['forgottenTopicsData'] {
    const others = [...this.#entries.values()].flatMap(({ round, mirrored }) => (round < this.#round ? mirrored : []));
    for (const { name } of others) this.#entries.delete(name);
    const ids = new Map(others.map(({ topic, sourceTopicId }) => [topic, sourceTopicId]));
    return byTopic(others, ({ partition }) => partition).map(({ name, partitions }) => ({
      topic: name,
      topicId: ids.get(name) ?? '',
      partitions,
    }));
  }
}
