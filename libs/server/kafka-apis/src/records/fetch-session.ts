import type { fetch, RequestOf, ResponseInputOf } from '@milena/kafka-protocol';

type Topics = RequestOf<typeof fetch>['topics'];
type Responses = ResponseInputOf<typeof fetch>['responses'];
type Position = Topics[number]['partitions'][number];

/** A partition of a session: where its client reads, and what it was told last. */
interface Kept extends Pick<Topics[number], 'topic' | 'topicId'> {
  readonly position: Position;
  told?: { readonly highWatermark: number; readonly logStartOffset: number | undefined } | undefined;
}

/** Of name and id one is set, by the version of the request. */
const keyOf = ({ topic, topicId }: Pick<Responses[number], 'topic' | 'topicId'>, partition: number): string =>
  `${topicId}${topic}:${partition}`;

/** The partitions that a client reads (KIP-227): its requests name those where it has moved, answers those with news. */
export class FetchSession {
  /** Which the next request must have. */
  epoch = 1;
  /** Monotonic milliseconds. */
  usedMs = 0;
  /** Whoever got records last is last, so that a bounded answer starves nobody. */
  readonly #partitions = new Map<string, Kept>();

  constructor(
    readonly id: number,
    readonly hasTopicIds: boolean,
  ) {}

  get size(): number {
    return this.#partitions.size;
  }

  /** Takes in the positions that a request names, and forgets the partitions that it gives up. */
  update({ topics, forgottenTopicsData }: Pick<RequestOf<typeof fetch>, 'topics' | 'forgottenTopicsData'>): void {
    for (const { topic, topicId, partitions } of topics) {
      for (const position of partitions) {
        const key = keyOf({ topic, topicId }, position.partition);
        this.#partitions.set(key, { topic, topicId, position, told: this.#partitions.get(key)?.told });
      }
    }
    for (const topic of forgottenTopicsData) {
      for (const partition of topic.partitions) this.#partitions.delete(keyOf(topic, partition));
    }
  }

  /** All its partitions, as a full request would name them. */
  topics(): Topics {
    const topics: { topic: string; topicId: string; partitions: Position[] }[] = [];
    for (const { topic, topicId, position } of this.#partitions.values()) {
      const last = topics.at(-1);
      if (last?.topic === topic && last.topicId === topicId) last.partitions.push(position);
      else topics.push({ topic, topicId, partitions: [position] });
    }
    return topics;
  }

  /** What of a full answer is news, which counts as told. */
  tell(responses: Responses): Responses {
    return responses.flatMap((topic) => {
      const partitions = topic.partitions.filter((answer) => this.#isNews(keyOf(topic, answer.partitionIndex), answer));
      return partitions.length === 0 ? [] : [{ ...topic, partitions }];
    });
  }

  #isNews(key: string, answer: Responses[number]['partitions'][number]): boolean {
    const kept = this.#partitions.get(key);
    if (kept === undefined) return false;
    const { told } = kept;
    const { errorCode, divergingEpoch, records, highWatermark, logStartOffset } = answer;
    const isRefused = errorCode !== 0 || (divergingEpoch ?? null) !== null;
    const hasRecords = (records?.length ?? 0) > 0;
    kept.told = isRefused ? undefined : { highWatermark, logStartOffset };
    if (hasRecords && this.#partitions.delete(key)) this.#partitions.set(key, kept);
    return isRefused || hasRecords || told?.highWatermark !== highWatermark || told.logStartOffset !== logStartOffset;
  }
}
