import type { Transaction } from './transaction';

/** The filters of a request to list transactions (KIP-664, KIP-994). An empty list matches every transaction. */
export interface TransactionFilterOptions {
  readonly statuses: readonly string[];
  readonly producerIds: readonly (number | bigint)[];
  /** Omits transactions that started at most this many milliseconds ago. A negative value omits none. */
  readonly durationMs: number | bigint;
}

/** Returns the predicate of the filters at the wall-clock time `nowMs`. */
export function transactionFilter({ statuses, producerIds, durationMs }: TransactionFilterOptions, nowMs: number) {
  const wantedStatuses = new Set(statuses);
  const wantedIds = new Set(producerIds);
  return ({ producerId, status, startedMs }: Transaction): boolean => {
    if (wantedStatuses.size > 0 && !wantedStatuses.has(status)) return false;
    if (wantedIds.size > 0 && !wantedIds.has(producerId)) return false;
    // As in Kafka, a transactional id without a transaction matches every duration filter.
    return durationMs < 0 || nowMs - startedMs > durationMs;
  };
}
