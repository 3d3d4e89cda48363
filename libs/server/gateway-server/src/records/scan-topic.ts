import type { Plain } from '@milena/cluster-protocol';
import { success, type Result } from '@milena/model';
import type { Clock } from '@milena/platform';
import type { LogRange } from '@milena/proto/broker/broker_records';
import type { PartitionReader } from './partition-reader';
import { startOffset, type StartPosition } from './read-options';
import type { RecordPage } from './record-page';
import { PARTITIONS_PER_REQUEST } from './topic-leaders';

/** The offsets [next, end) that remain in a partition. */
interface Remaining {
  readonly next: number;
  readonly end: number;
}

/** How far a listing has come. The partitions before `partition` are complete. */
interface ScanCursor {
  readonly partition: number;
  /** Undefined until the listing has reached the partition. */
  readonly remaining?: Remaining;
}

/** Formats a cursor as the key of a page token. */
function cursorKey({ partition, remaining }: ScanCursor): string {
  return remaining === undefined ? `${partition}` : `${partition}:${remaining.next}:${remaining.end}`;
}

/** Parses the key of a page token; undefined if it is not a cursor. */
export function parseCursor(key: string): ScanCursor | undefined {
  const [, partition, next, end] = /^(\d{1,9})(?::(\d{1,15}):(\d{1,15}))?$/.exec(key) ?? [];
  if (partition === undefined) return undefined;
  return { partition: Number(partition), ...(next && { remaining: { next: Number(next), end: Number(end) } }) };
}

export interface TopicScanOptions {
  readonly reader: PartitionReader;
  readonly start: StartPosition;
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
  #endRanges = this.#ranges;

  /** Without `end`, each partition is read to its end. */
  constructor(
    private readonly options: TopicScanOptions,
    private readonly end: StartPosition | undefined,
  ) {}

  /**
   * Continues at the key of a page token, and returns the key of the next page, or undefined at the end. An unavailable
   * partition is skipped. Another error after some progress only ends the page, so that the caller gets the records
   * before it; the next page then reports the error if it persists.
   */
  async run(key: string | undefined): Promise<Result<string | undefined>> {
    const { reader, page, clock, deadlineMs } = this.options;
    const from = parseCursor(key ?? '');
    const partitions = this.options.partitions.filter((partition) => partition >= (from?.partition ?? 0));
    let hasProgress = false;
    const isLate = (): boolean => hasProgress && clock.monotonicMs() >= deadlineMs;
    for (const [index, partition] of partitions.entries()) {
      let remaining = partition === from?.partition ? from.remaining : undefined;
      while (remaining === undefined || remaining.next < remaining.end) {
        const cursor = success(cursorKey({ partition, ...(remaining && { remaining }) }));
        if (isLate() || (remaining !== undefined && page.isFull)) return cursor;
        const step: Result<Remaining> = await (remaining === undefined
          ? this.#enter(partition, partitions.slice(index, index + PARTITIONS_PER_REQUEST))
          : this.#read(partition, remaining));
        if (!step.ok && reader.trySkip(partition, step.error)) break;
        if (!step.ok) return page.scannedRecords > 0 ? cursor : step;
        hasProgress ||= remaining !== undefined;
        remaining = step.value;
      }
      hasProgress = true;
    }
    return success(undefined);
  }

  /** Looks up the offsets to read in a partition, together with those of the `upcoming` partitions. */
  async #enter(partition: number, upcoming: readonly number[]): Promise<Result<Remaining>> {
    const { reader, start } = this.options;
    const { end = { newest: 0 } } = this;
    if (!this.#ranges.has(partition)) {
      this.#ranges = await reader.ranges(upcoming, start.timestamp ?? end.timestamp);
      const hasTwoTimes = start.timestamp !== undefined && end.timestamp !== undefined;
      this.#endRanges = hasTwoTimes ? await reader.ranges(upcoming, end.timestamp) : this.#ranges;
    }
    const first = this.#ranges.get(partition);
    const last = this.#endRanges.get(partition);
    if (first === undefined || last === undefined) throw new Error(`partition ${partition} was not looked up`);
    if (!first.ok) return first;
    return last.ok ? success({ next: startOffset(start, first.value), end: startOffset(end, last.value) }) : last;
  }

  /** Reads from the leader once, and returns the offsets that remain, which are fewer than before. */
  async #read(partition: number, { next: from, end }: Remaining): Promise<Result<Remaining>> {
    const { reader, page, deadlineMs } = this.options;
    const next = await reader.read({ partition, from, upTo: end, page, deadlineMs });
    if (next.ok) return success({ next: next.value, end });
    if (next.error.code !== 'OFFSET_OUT_OF_RANGE') return next;
    const range = await reader.range(partition);
    return range.ok ? success({ next: range.value.start > from ? range.value.start : end, end }) : range;
  }
}
