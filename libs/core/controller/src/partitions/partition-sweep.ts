import type { MetadataImage, PartitionChangeRecord, TopicImage } from '@milena/metadata';
import type { Uuid } from '@milena/model';
import type { PartitionRules } from './partition-rules';
import { settlePartition } from './settle-partition';

/** Default limits of one sweep step: a few milliseconds of work, so that elections and heartbeats are not delayed. */
export const SWEEP_STEP = { recordsMax: 2_000, partitionsMax: 4_000 } as const;

/** The maximum number of records written and partitions examined in one sweep step. */
export interface SweepStepLimits {
  readonly recordsMax: number;
  readonly partitionsMax: number;
}

/** A partition that a sweep has yet to examine. */
export interface SweptPartition {
  readonly topic: Pick<TopicImage, 'id' | 'name'>;
  readonly partition: number;
}

export interface SweepContext {
  readonly rulesOf: (topic: string) => PartitionRules;
  /** A broker that shut down uncleanly and may have lost records; see `settlePartition`. */
  readonly lossyBroker?: number;
  readonly limits?: SweepStepLimits;
}

/**
 * Applies `settlePartition` to a set of partitions in steps of bounded size. This lets a broker with more partitions
 * than fit into one atomic batch be fenced by the first batch, with the rest following. The set of partitions is fixed
 * at the start; each change is computed from the image at its step. A sweep is idempotent and can be restarted at any
 * time.
 */
export class PartitionSweep {
  readonly #partitions: Iterator<SweptPartition>;
  #isDone = false;

  constructor(partitions: Iterable<SweptPartition>) {
    this.#partitions = partitions[Symbol.iterator]();
  }

  /** Whether every partition has been examined. */
  get isDone(): boolean {
    return this.#isDone;
  }

  /** Examines the next partitions and returns their change records. */
  step(image: MetadataImage, { rulesOf, lossyBroker, limits = SWEEP_STEP }: SweepContext): PartitionChangeRecord[] {
    const records: PartitionChangeRecord[] = [];
    const topicNow = topicsOf(image);
    for (let looked = 0; looked < limits.partitionsMax && records.length < limits.recordsMax; looked++) {
      const next = this.#partitions.next();
      if (next.done === true) {
        this.#isDone = true;
        break;
      }
      const { topic, partition } = next.value;
      const state = topicNow(topic.id)?.partition(partition);
      if (state === undefined) continue;
      const unsettled = { topicId: topic.id, partitionId: partition, state };
      const record = settlePartition(unsettled, rulesOf(topic.name), lossyBroker);
      if (record !== undefined) records.push(record);
    }
    return records;
  }
}

/**
 * A sweep over the partitions of a broker. The partitions that it leads come first, because their clients are blocked.
 */
export function sweepBroker(image: MetadataImage, brokerId: number): PartitionSweep {
  return new PartitionSweep(partitionsOf(image, brokerId));
}

function* partitionsOf(image: MetadataImage, brokerId: number): Iterable<SweptPartition> {
  yield* image.hostedPartitions(brokerId, 'leader');
  // Never yield a partition twice: a step could examine it again before its first record is applied.
  for (const hosted of image.hostedPartitions(brokerId, 'replica')) if (hosted.state.leader !== brokerId) yield hosted;
}

/** A sweep over all partitions, which completes any sweep that a previous controller left unfinished. */
export function sweepAll(image: MetadataImage): PartitionSweep {
  return new PartitionSweep(allPartitions(image));
}

/** Returns a function that looks up the topics of an image by id. It caches the most recent topic. */
export function topicsOf(image: MetadataImage): (id: Uuid) => TopicImage | undefined {
  let last: { readonly id: Uuid; readonly topic: TopicImage | undefined } | undefined;
  return (id) => {
    if (last?.id !== id) last = { id, topic: image.topicById(id) };
    return last.topic;
  };
}

/** Every partition of every topic, in the order of the image. */
export function* allPartitions(image: MetadataImage): Iterable<SweptPartition> {
  for (const topic of image.topics()) {
    for (let partition = 0; partition < topic.partitionCount; partition++) yield { topic, partition };
  }
}
