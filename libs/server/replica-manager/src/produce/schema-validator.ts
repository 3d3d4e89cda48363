import { failure, LruCache, NO_PRODUCER_ID, topicPartitionName } from '@milena/model';
import type { Counter, Meter } from '@milena/platform';
import { REJECTED_RECORDS_MAX, type BatchHeader, type RejectedBatch } from '@milena/record-batch';
import type { PendingAppend } from './pending-append';
import { retryLater, type SchemaCheck } from './schema-check';

const DEFERRED_PRODUCERS_MAX = 10_000;

/** Resolves to the error of a batch, or to undefined if all its schema ids are registered. */
async function errorOf(checks: readonly SchemaCheck[]): Promise<RejectedBatch | undefined> {
  const results = await Promise.all(checks.map((check) => check.invalidRecords()));
  // Java's producer takes one error for each index.
  const byIndex = new Map(results.flatMap((each) => (each.ok ? each.value : [])).map((each) => [each.index, each]));
  const records = [...byIndex.values()].sort((left, right) => left.index - right.index);
  const [first] = records;
  if (first === undefined) return results.find((each) => !each.ok)?.error;
  return { ...failure('INVALID_RECORD', `record ${first.index} was rejected: ${first.message}`).error, records };
}

/** Rejects the produced batches whose schema ids are not registered, on the topics that enable it. */
export class SchemaValidator {
  /**
   * By partition, leader epoch and producer, the sequence of a batch that got a retriable error. The log accepts any
   * sequence from a producer that it does not know, so the batches behind it could overtake its retry.
   */
  readonly #deferred = new LruCache<string, number>(DEFERRED_PRODUCERS_MAX);
  readonly #invalid: Counter;
  readonly #unavailable: Counter;

  constructor(meter: Meter) {
    const help = 'Produced batches that failed the validation of their schema ids.';
    this.#invalid = meter.counter('milena_schema_validation_rejected_batches_total', help, { reason: 'invalid' });
    this.#unavailable = meter.counter('milena_schema_validation_rejected_batches_total', help, {
      reason: 'unavailable',
    });
  }

  /**
   * Replaces each prepared batch that fails its `schemaChecks` with the error. Returns a promise, which never rejects,
   * only if a batch has a record without a cached id.
   */
  validate(appends: readonly PendingAppend[]): Promise<void> | undefined {
    if (appends.every(({ schemaChecks }) => schemaChecks === undefined)) return undefined;
    if (appends.some(({ schemaChecks }) => schemaChecks?.some((check) => !check.hasPassed))) {
      const errors = Promise.all(appends.map(({ schemaChecks = [] }) => errorOf(schemaChecks)));
      return errors.then((each) => this.#reject(appends, each));
    }
    if (this.#deferred.size > 0) this.#reject(appends, []);
    return undefined;
  }

  #reject(appends: readonly PendingAppend[], errors: readonly (RejectedBatch | undefined)[]): void {
    let recordsLeft = REJECTED_RECORDS_MAX;
    for (const [index, append] of appends.entries()) {
      if (append.schemaChecks === undefined || append.batch?.ok !== true) continue;
      const error = this.#inSequence(append, append.batch.value.header, errors[index]);
      if (error === undefined) continue;
      const records = error.records?.slice(0, recordsLeft);
      recordsLeft -= records?.length ?? 0;
      append.batch = { ok: false, error: records === undefined ? error : { ...error, records } };
      (records === undefined ? this.#unavailable : this.#invalid).add(1);
    }
  }

  /** Returns the error of a batch, which is retriable while an earlier batch of its producer is to be retried. */
  #inSequence({ entry, lookup }: PendingAppend, header: BatchHeader, error: RejectedBatch | undefined) {
    const { producerId, producerEpoch, baseSequence } = header;
    if (producerId === NO_PRODUCER_ID || !lookup.found) return error;
    const { leaderEpoch } = lookup.partition.leader;
    const key = [topicPartitionName(entry.topicPartition), leaderEpoch, producerId, producerEpoch].join();
    if (baseSequence > (this.#deferred.peek(key) ?? Infinity)) return retryLater('an earlier batch must be sent again');
    this.#deferred.delete(key);
    if (error !== undefined && error.records === undefined) this.#deferred.set(key, baseSequence);
    return error;
  }
}
