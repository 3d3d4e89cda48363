import { TOPIC_NAME_MAX_LENGTH } from '@milena/controller';
import { LruCache, NO_PRODUCER_ID, type ErrorName, type Uuid } from '@milena/model';
import { tryReadBatchHeader } from '@milena/record-batch';
import { addSequence } from '@milena/replication';
import type { ClientConnection } from '../client-connection';

/** The errors after which every client retries a batch, and whose cause may be gone when the next batch arrives. */
const TRANSIENT: ReadonlySet<ErrorName> = new Set([
  'KAFKA_STORAGE_ERROR',
  'NOT_ENOUGH_REPLICAS',
  'NOT_LEADER_OR_FOLLOWER',
  'UNKNOWN_TOPIC_ID',
  'UNKNOWN_TOPIC_OR_PARTITION',
]);
/** Maximum number of rejections that are remembered for a connection. librdkafka has five batches in flight on one. */
const REJECTIONS_MAX = 8;

/** A batch as a Produce request has it. The version of the request decides whether the topic has a name or an id. */
export interface RequestedBatch {
  readonly name: string;
  readonly topicId: Uuid;
  readonly index: number;
  readonly records: Buffer | null;
}

/**
 * Gives a batch the transient error of the batch before it, instead of OUT_OF_ORDER_SEQUENCE_NUMBER.
 *
 * An idempotent producer has several batches of a partition in flight. If the broker rejects the first and then recovers,
 * the second has a sequence gap. librdkafka reacts to that error by bumping its epoch on all partitions, which duplicates
 * every batch that was appended but not yet acknowledged (librdkafka issue 4953). A batch inherits an error only once for
 * each rejection of the batch before it, so a producer that has given up that batch still learns of the gap.
 */
export class RejectedBatches {
  /**
   * Recent errors, oldest first, by the partition, producer id, epoch and sequence of the next batch. Connections are keyed
   * by their `closed` signal, because authentication replaces the connection object.
   */
  readonly #byConnection = new WeakMap<ClientConnection['closed'], LruCache<string, ErrorName>>();

  /** Records that a batch was rejected with `error`, and returns the error to respond with. */
  noteRejected({ closed }: ClientConnection, batch: RequestedBatch, error: ErrorName): ErrorName {
    const hasGap = error === 'OUT_OF_ORDER_SEQUENCE_NUMBER';
    const { name, topicId, index, records } = batch;
    if (!(hasGap || TRANSIENT.has(error)) || records === null || name.length > TOPIC_NAME_MAX_LENGTH) return error;
    const header = tryReadBatchHeader(records);
    if (header === undefined || header.producerId === NO_PRODUCER_ID) return error;
    const { producerId, producerEpoch, baseSequence, lastOffsetDelta } = header;
    const keyOf = (sequence: number): string =>
      `${name} ${topicId} ${index} ${producerId} ${producerEpoch} ${sequence}`;
    const errors = this.#byConnection.get(closed) ?? new LruCache<string, ErrorName>(REJECTIONS_MAX);
    const transient = hasGap ? errors.peek(keyOf(baseSequence)) : error;
    if (transient === undefined) return error;
    const next = keyOf(addSequence(baseSequence, lastOffsetDelta + 1));
    errors.delete(keyOf(baseSequence));
    errors.set(next, transient);
    this.#byConnection.set(closed, errors);
    return transient;
  }
}
