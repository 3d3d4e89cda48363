import type { World } from '../../world';
import type { FetchedBatch, FetchedTransactions } from './read-committed';

/** A transaction in one partition, as the final log shows it. */
interface LoggedTransaction {
  readonly offsets: number[];
  readonly firstOffset: number;
  marker?: FetchedBatch;
}

type Fetch = Omit<FetchedTransactions, 'values' | 'batches'>;

/**
 * Compares every `read_committed` Fetch response of one partition with the final log. T5: the records and the aborted
 * transactions of a response give the consumer exactly the committed records of that range. T7: the last stable offset is the first
 * offset of the oldest transaction whose marker is not below the high watermark.
 */
export class CommittedFetches {
  readonly #fetches: Fetch[] = [];

  constructor(
    private readonly world: World,
    private readonly partition: string,
  ) {}

  add({ values: _values, batches, ...fetch }: FetchedTransactions): void {
    const { lastStableOffset, highWatermark, nextOffset } = fetch;
    if (
      lastStableOffset > highWatermark ||
      (batches.length > 0 && lastStableOffset >= 0 && nextOffset > lastStableOffset)
    ) {
      this.#report('T7 last stable offset', fetch, `the records end at ${nextOffset}`);
    }
    this.#fetches.push(fetch);
  }

  /**
   * Checks all recorded fetches against `log`: all batches of the partition, one record each, with no transaction open.
   */
  conclude(log: readonly FetchedBatch[]): void {
    const transactions = transactionsOf(log);
    const committed = transactions.flatMap(({ offsets, marker }) => (marker?.marker === 'commit' ? offsets : []));
    committed.sort((left, right) => left - right);
    for (const fetch of this.#fetches) {
      const expected = committed.filter((offset) => offset >= fetch.fetchOffset && offset < fetch.nextOffset);
      if (expected.join() !== fetch.offsets.join()) {
        const message = `the consumer got offsets [${fetch.offsets.join()}], committed are [${expected.join()}]`;
        this.#report('T5 aborted transactions of a fetch', fetch, message);
      }
      // A new leader reports -1 until its high watermark has caught up.
      if (fetch.lastStableOffset >= 0) this.#checkLastStableOffset(fetch, transactions);
    }
  }

  #checkLastStableOffset(fetch: Fetch, transactions: readonly LoggedTransaction[]): void {
    const { highWatermark, lastStableOffset, leaderEpoch } = fetch;
    const unstable = transactions.filter(
      ({ firstOffset, marker }) => firstOffset < highWatermark && (marker?.offset ?? Infinity) >= highWatermark,
    );
    const lowest = unstable[0]?.firstOffset ?? highWatermark;
    // As in Kafka, a leader that restarted does not know which markers of former leader epochs are still unreplicated.
    const highest = unstable.find(({ marker }) => marker?.leaderEpoch === leaderEpoch)?.firstOffset ?? highWatermark;
    if (lastStableOffset >= lowest && lastStableOffset <= highest) return;
    this.#report('T7 last stable offset', fetch, `the log gives ${lastStableOffset < lowest ? lowest : highest}`);
  }

  #report(invariant: string, { fetchOffset, lastStableOffset, highWatermark }: Fetch, message: string): void {
    const response = `last stable offset ${lastStableOffset}, high watermark ${highWatermark}`;
    this.world.report(invariant, `${this.partition}, fetch at ${fetchOffset} with ${response}: ${message}`);
  }
}

/** The transactions of a log, by first offset. */
function transactionsOf(log: readonly FetchedBatch[]): readonly LoggedTransaction[] {
  const transactions: LoggedTransaction[] = [];
  const open = new Map<number, LoggedTransaction>();
  for (const batch of log) {
    const transaction = open.get(batch.producerId);
    if (batch.marker !== undefined) {
      if (transaction !== undefined) transaction.marker = batch;
      open.delete(batch.producerId);
    } else if (transaction === undefined) {
      const begun = { offsets: [batch.offset], firstOffset: batch.offset };
      transactions.push(begun);
      open.set(batch.producerId, begun);
    } else transaction.offsets.push(batch.offset);
  }
  return transactions;
}
