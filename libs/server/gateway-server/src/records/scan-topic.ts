import type { Plain } from '@milena/cluster-protocol';
import { failure, success, type Result } from '@milena/model';
import type { Clock } from '@milena/platform';
import type { LogRange } from '@milena/proto/broker/broker_records';
import { partitionName } from '../requests/resource-name';
import type { BatchScanner } from './batch-scanner';
import { nextBatches, startOffset, type ReadOptions } from './read-options';
import type { RecordPage } from './record-page';
import { logRanges, PARTITIONS_PER_REQUEST, type TopicLeaders } from './topic-leaders';

/** How far a listing has come. The partitions before `partition` are complete. */
export interface ScanCursor {
  readonly partition: number;
  /** The offsets [next, end) that remain in the partition; undefined until the listing has reached it. */
  readonly remaining?: { readonly next: number; readonly end: number };
}

/** Formats a cursor as the key of a page token. */
export function cursorKey({ partition, remaining }: ScanCursor): string {
  return remaining === undefined ? `${partition}` : `${partition}:${remaining.next}:${remaining.end}`;
}

/** Parses the key of a page token; undefined if it is not a cursor. */
export function parseCursor(key: string): ScanCursor | undefined {
  const [, partition, next, end] = /^(\d{1,9})(?::(\d{1,15}):(\d{1,15}))?$/.exec(key) ?? [];
  if (partition === undefined) return undefined;
  return { partition: Number(partition), ...(next && { remaining: { next: Number(next), end: Number(end) } }) };
}

export interface TopicScanOptions extends ReadOptions {
  readonly leaders: TopicLeaders;
  readonly scanner: BatchScanner;
  readonly clock: Clock;
  /** The partitions of the listing, in order. */
  readonly partitions: readonly number[];
  readonly page: RecordPage;
  /** Monotonic time after which no further read starts. */
  readonly deadlineMs: number;
}

/**
 * Fills one page with the records from a cursor on, one partition after the other. That order needs a position in only
 * one partition, so a page token is small for any number of partitions.
 */
export class TopicScan {
  #ranges = new Map<number, Result<Plain<LogRange>>>();

  constructor(private readonly options: TopicScanOptions) {}

  /**
   * Returns the cursor of the next page, or undefined at the end. An error after some progress only ends the page, so
   * that the caller gets the records before it; the next page then reports the error if it persists.
   */
  async run(from: ScanCursor | undefined): Promise<Result<ScanCursor | undefined>> {
    const { page, clock, deadlineMs } = this.options;
    const partitions = this.options.partitions.filter((partition) => partition >= (from?.partition ?? 0));
    let hasProgress = false;
    const isLate = (): boolean => hasProgress && clock.monotonicMs() >= deadlineMs;
    for (const [index, partition] of partitions.entries()) {
      let remaining = partition === from?.partition ? from.remaining : undefined;
      if (remaining === undefined) {
        if (isLate()) return success({ partition });
        const entered = await this.#enter(partition, partitions.slice(index, index + PARTITIONS_PER_REQUEST));
        if (!entered.ok) return page.scannedRecords > 0 ? success({ partition }) : entered;
        remaining = entered.value;
      }
      while (remaining.next < remaining.end) {
        if (page.isFull || isLate()) return success({ partition, remaining });
        const next: Result<number> = await this.#read(partition, remaining);
        if (!next.ok) return page.scannedRecords > 0 ? success({ partition, remaining }) : next;
        remaining = { next: next.value, end: remaining.end };
        hasProgress = true;
      }
      hasProgress = true;
    }
    return success(undefined);
  }

  /** Looks up the offsets to read in a partition, together with those of the `upcoming` partitions. */
  async #enter(partition: number, upcoming: readonly number[]): Promise<Result<{ next: number; end: number }>> {
    const { leaders, start, readCommitted } = this.options;
    const request = logRanges(readCommitted, start.timestamp);
    if (!this.#ranges.has(partition)) this.#ranges = await leaders.send(upcoming, request);
    const known = this.#ranges.get(partition);
    const range = known?.ok === true ? known : await leaders.sendToOne(partition, request);
    return range.ok ? success({ next: startOffset(start, range.value), end: range.value.end }) : range;
  }

  /** Reads from the leader once, and returns the next offset, which is higher than `next`. */
  async #read(partition: number, { next, end }: NonNullable<ScanCursor['remaining']>): Promise<Result<number>> {
    const { leaders, scanner, readCommitted, page, deadlineMs } = this.options;
    const at = { topic: leaders.topic.name, partition };
    const stored = await leaders.sendToOne(
      partition,
      nextBatches(readCommitted, () => next),
    );
    if (!stored.ok && stored.error.code === 'OFFSET_OUT_OF_RANGE') {
      // Retention has deleted the records, or an unclean leader election has truncated them.
      const range = await leaders.sendToOne(partition, logRanges(readCommitted));
      return range.ok ? success(range.value.start > next ? range.value.start : end) : range;
    }
    if (!stored.ok) return stored;
    if (stored.value.batches.length > 0)
      return scanner.scan(stored.value, { ...at, from: next, upTo: end, page, deadlineMs });
    // Compaction has removed the remaining offsets, unless a new leader's high watermark is still behind.
    if (stored.value.end >= end) return success(end);
    return failure('OFFSET_NOT_AVAILABLE', `the leader of ${partitionName(at)} has not committed offset ${next} yet`);
  }
}
