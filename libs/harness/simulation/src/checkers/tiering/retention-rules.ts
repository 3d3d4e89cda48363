import { chainFrom } from '../batch-chain';
import type { WrittenBatch } from './written-batch';

/** Options of `RetentionRules`. */
export interface RetentionRulesOptions {
  /** `retention.ms` and `retention.bytes` of the topic; Infinity for no limit. */
  readonly retentionMs: number;
  readonly retentionBytes: number;
  /** Returns the latest time that the wall clock of any broker has shown. */
  latestWallMs(): number;
  /** Returns the virtual time. */
  nowMs(): number;
}

/**
 * Decides, batch by batch, which records of a partition may be deleted. It knows nothing of segments, so it allows what
 * Kafka would delete if every batch were a segment.
 */
export class RetentionRules {
  readonly #deleteRequests: { readonly offset: number; untilMs: number }[] = [];

  constructor(private readonly options: RetentionRulesOptions) {}

  /** Releases the batches that have `retention.bytes` after them, now that a log ends with `last`. */
  appended(last: WrittenBatch): void {
    const { retentionBytes } = this.options;
    if (retentionBytes === Infinity) return;
    let bytesAfter = 0;
    for (let batch: WrittenBatch | undefined = last; batch !== undefined; batch = batch.previous) {
      if (bytesAfter >= retentionBytes && batch.isReleased) return;
      if (bytesAfter >= retentionBytes) batch.isReleased = true;
      bytesAfter += batch.bytes.length;
    }
  }

  /**
   * Records a DeleteRecords request. Call the returned function when it has a response: the request does not cover the
   * batches that a later leader appends at the same offsets.
   */
  deleteRequested(offset: number): () => void {
    const request = { offset, untilMs: Infinity };
    this.#deleteRequests.push(request);
    return () => void (request.untilMs = this.options.nowMs());
  }

  /** Whether the records of `batch` before offset `end` may be deleted. */
  mayDelete({ header, isReleased, seenMs }: WrittenBatch, end: number): boolean {
    if (isReleased || header.maxTimestamp + this.options.retentionMs < this.options.latestWallMs()) return true;
    const needed = Math.min(end, header.nextOffset);
    return this.#deleteRequests.some(({ offset, untilMs }) => offset >= needed && seenMs <= untilMs);
  }

  /** Returns the first batch of the chain `last` that has a record in [from, end) which must be retained. */
  firstRetained(last: WrittenBatch | undefined, from: number, end: number): WrittenBatch | undefined {
    if (end <= from) return undefined;
    return chainFrom(last, from).find((batch) => batch.header.baseOffset < end && !this.mayDelete(batch, end));
  }
}
