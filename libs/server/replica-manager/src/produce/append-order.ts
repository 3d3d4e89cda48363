import { topicPartitionName, type TopicPartition } from '@milena/model';

/**
 * Keeps appends to a partition in the order in which they were asked for, although some batches must be decompressed first
 * and others need not: the sequence numbers of an idempotent producer, and the order that a connection promises, depend on
 * it. Checks run side by side; only the appends wait for one another. While nothing is being decompressed nothing waits.
 */
export class AppendOrder {
  /** The append that comes last, by partition; only while it has not happened. */
  readonly #last = new Map<string, Promise<void>>();

  /**
   * Runs `append` once `ready` has settled and every earlier append to one of the partitions has run; inside the call when
   * there is nothing to wait for.
   */
  run(partitions: readonly TopicPartition[], ready: Promise<unknown> | undefined, append: () => void): void {
    if (ready === undefined && this.#last.size === 0) return append();
    const keys = partitions.map(topicPartitionName);
    const earlier = keys.flatMap((key) => this.#last.get(key) ?? []);
    if (ready === undefined && earlier.length === 0) return append();
    const appended = Promise.all([ready, ...earlier]).then(() => {
      for (const key of keys) if (this.#last.get(key) === appended) this.#last.delete(key);
      append();
    });
    for (const key of keys) this.#last.set(key, appended);
  }
}
