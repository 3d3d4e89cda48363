import { NO_PRODUCER_ID, topicPartitionName, type ErrorName } from '@milena/model';
import { tryReadBatchHeader } from '@milena/record-batch';
import type { AppendEntry, AppendOutcome } from '@milena/replica-manager';
import { addSequence } from '@milena/replication';
import type { ClientConnection } from '../client-connection';

/** The errors after which every client retries a batch, and whose cause may end before the next batch arrives. */
const TRANSIENT: ReadonlySet<ErrorName> = new Set([
  'KAFKA_STORAGE_ERROR',
  'NOT_ENOUGH_REPLICAS',
  'NOT_LEADER_OR_FOLLOWER',
  'UNKNOWN_TOPIC_OR_PARTITION',
]);
/** The rejections that are remembered for a connection. librdkafka has at most five batches in flight on one. */
const REJECTIONS_MAX = 8;
const MESSAGE = 'The previous batch of this producer was rejected. Retry both in order.';

/**
 * Gives a batch the transient error of the batch before it, instead of OUT_OF_ORDER_SEQUENCE_NUMBER.
 *
 * An idempotent producer has several batches of a partition in flight. If the first is rejected and the cause then ends,
 * the second has a sequence gap. librdkafka reacts to that error by bumping its epoch on all partitions, which duplicates
 * every batch that was appended but not yet acknowledged (librdkafka issue 4953). Each rejection is passed on only once,
 * so a producer still learns of a gap that its retries do not close.
 */
export class RejectedBatches {
  /**
   * The errors of recent batches, oldest first, by the name of the batch that follows each. Keyed by the `closed` signal,
   * because authentication replaces the connection object.
   */
  readonly #byConnection = new WeakMap<ClientConnection['closed'], Map<string, ErrorName>>();

  /** Records the outcome of an entry of a Produce request, and returns the outcome to respond with. */
  revise({ closed }: ClientConnection, entry: AppendEntry | undefined, outcome: AppendOutcome): AppendOutcome {
    const hasGap = outcome.error === 'OUT_OF_ORDER_SEQUENCE_NUMBER';
    if (entry === undefined || !(hasGap || TRANSIENT.has(outcome.error))) return outcome;
    const header = tryReadBatchHeader(entry.batches);
    if (header === undefined || header.producerId === NO_PRODUCER_ID) return outcome;
    const { producerId, producerEpoch, baseSequence, lastOffsetDelta } = header;
    const nameOf = (sequence: number): string =>
      `${topicPartitionName(entry.topicPartition)} ${producerId} ${producerEpoch} ${sequence}`;
    const errors = this.#byConnection.get(closed) ?? new Map<string, ErrorName>();
    const error = hasGap ? errors.get(nameOf(baseSequence)) : outcome.error;
    if (error === undefined) return outcome;
    const next = nameOf(addSequence(baseSequence, lastOffsetDelta + 1));
    errors.delete(nameOf(baseSequence));
    errors.delete(next);
    errors.set(next, error);
    for (const oldest of errors.keys()) if (errors.size > REJECTIONS_MAX) errors.delete(oldest);
    this.#byConnection.set(closed, errors);
    return hasGap ? { ...outcome, error, message: MESSAGE } : outcome;
  }
}
