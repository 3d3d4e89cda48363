import type { fetch, RequestOf, ResponseInputOf } from '@milena/kafka-protocol';

type Topics = RequestOf<typeof fetch>['topics'];
type Responses = ResponseInputOf<typeof fetch>['responses'];
type Position = Topics[number]['partitions'][number];

/** A partition in a fetch session: its fetch position, and the offsets last sent to the client. */
interface CachedPartition extends Pick<Topics[number], 'topic' | 'topicId'> {
  readonly position: Position;
  lastSent?: Readonly<Record<'highWatermark' | 'lastStableOffset' | 'logStartOffset', number | undefined>> | undefined;
}

/**
 * The key of a partition in a session. Either the topic name or the topic id is set, depending on the request version.
 */
const keyOf = ({ topic, topicId }: Pick<Responses[number], 'topic' | 'topicId'>, partition: number): string =>
  `${topicId}${topic}:${partition}`;

/**
 * An incremental fetch session (KIP-227). Requests list only partitions whose fetch position changed, and responses
 * only partitions with changes.
 */
export class FetchSession {
  /** The session epoch that the next request must carry. */
  epoch = 1;
  /** Time of the last use, in milliseconds on the monotonic clock. */
  usedMs = 0;
  /** A partition that returns records moves to the end, so that the response size limit starves no partition. */
  readonly #partitions = new Map<string, CachedPartition>();

  constructor(
    readonly id: number,
    readonly hasTopicIds: boolean,
  ) {}

  get size(): number {
    return this.#partitions.size;
  }

  /** Applies an incremental request: updates the fetch positions and removes the forgotten partitions. */
  update({ topics, forgottenTopicsData }: Pick<RequestOf<typeof fetch>, 'topics' | 'forgottenTopicsData'>): void {
    for (const { topic, topicId, partitions } of topics) {
      for (const position of partitions) {
        const key = keyOf({ topic, topicId }, position.partition);
        this.#partitions.set(key, { topic, topicId, position, lastSent: this.#partitions.get(key)?.lastSent });
      }
    }
    for (const topic of forgottenTopicsData) {
      for (const partition of topic.partitions) this.#partitions.delete(keyOf(topic, partition));
    }
  }

  /** All partitions of the session, in the form of a full fetch request. */
  topics(): Topics {
    const topics: { topic: string; topicId: string; partitions: Position[] }[] = [];
    for (const { topic, topicId, position } of this.#partitions.values()) {
      const last = topics.at(-1);
      if (last?.topic === topic && last.topicId === topicId) last.partitions.push(position);
      else topics.push({ topic, topicId, partitions: [position] });
    }
    return topics;
  }

  /** Reduces a full response to the partitions that changed, and records their state as sent. */
  incrementalResponse(responses: Responses): Responses {
    return responses.flatMap((topic) => {
      const partitions = topic.partitions.filter((response) =>
        this.#mustRespond(keyOf(topic, response.partitionIndex), response),
      );
      return partitions.length === 0 ? [] : [{ ...topic, partitions }];
    });
  }

  #mustRespond(key: string, response: Responses[number]['partitions'][number]): boolean {
    const retained = this.#partitions.get(key);
    if (retained === undefined) return false;
    const { lastSent } = retained;
    const { errorCode, divergingEpoch, records, preferredReadReplica = -1 } = response;
    const { highWatermark, lastStableOffset, logStartOffset } = response;
    const isRejected = errorCode !== 0 || (divergingEpoch ?? null) !== null || preferredReadReplica >= 0;
    const hasRecords = (records?.length ?? 0) > 0;
    retained.lastSent = isRejected ? undefined : { highWatermark, lastStableOffset, logStartOffset };
    if (hasRecords && this.#partitions.delete(key)) this.#partitions.set(key, retained);
    return (
      isRejected ||
      hasRecords ||
      lastSent?.highWatermark !== highWatermark ||
      lastSent.lastStableOffset !== lastStableOffset ||
      lastSent.logStartOffset !== logStartOffset
    );
  }
}
