import { invalidField } from '@milena/admin-api';
import { success, ZERO_OFFSET, type Result } from '@milena/model';
import { backwardCursorKey, CURSOR_PARTITIONS_MAX, parseBackwardCursor, positionTimeMs } from './backward-cursor';
import { BackwardPartition } from './backward-partition';
import { startOffset } from './read-options';
import type { TopicScanOptions } from './scan-topic';

/** A page ends when the records that were read ahead have this size. */
const HELD_BYTES_MAX = 8 * 1024 * 1024;
const TOO_MANY_PARTITIONS = invalidField(
  'newest_first',
  `the next records may be in more than ${CURSOR_PARTITIONS_MAX} partitions; select fewer partitions, or read oldest first`,
);

/**
 * Fills one page with the records before a cursor, newest first. It merges the partitions by the timestamp of their
 * next record. The cursor has an offset for each partition, so no timestamp can make it skip or repeat a record.
 *
 * A partition starts with the largest timestamp in its log as an estimate, and is read only when that is the newest.
 * A page therefore reads about as many partitions as it has records, however many the topic has.
 *
 * Of more partitions than a cursor can hold, it merges those with the newest records, and fails when the next record
 * may be in another one.
 */
export class BackwardScan {
  constructor(
    private readonly options: TopicScanOptions,
    private readonly pageSize: number,
  ) {}

  /** Has the contract of `TopicScan.run`. */
  async run(key: string | undefined): Promise<Result<string | undefined>> {
    const opened = key === undefined ? await this.#open() : success(this.#resume(key));
    if (!opened.ok) return opened;
    const queue = opened.value.sort(byAge);
    const merged = await this.#merge(queue);
    if (!merged.ok && this.options.page.records.length === 0) return merged;
    return success(queue.length === 0 ? undefined : backwardCursorKey(queue.map((each) => each.position)));
  }

  /** Moves records to the page. `queue` has the partitions that are not complete, the one with the newest record last. */
  async #merge(queue: BackwardPartition[]): Promise<Result<null>> {
    const { reader, page, clock, deadlineMs } = this.options;
    let heldBytes = 0;
    let hasProgress = false;
    for (let newest = queue.at(-1); newest !== undefined && !page.isFull; newest = queue.at(-1)) {
      if (newest.position.upTo === 0) return TOO_MANY_PARTITIONS;
      const heldByOthers = heldBytes - newest.heldBytes;
      const record = newest.take();
      if (record !== undefined) page.add(record);
      else {
        if (hasProgress && (heldBytes >= HELD_BYTES_MAX || clock.monotonicMs() >= deadlineMs)) break;
        const { upTo, timeMs, partition } = newest.position;
        const read = await newest.read(reader);
        if (!read.ok && !reader.trySkip(partition, read.error)) return read;
        // Only what the cursor retains is progress. Otherwise every page could repeat the same read.
        hasProgress ||=
          !read.ok || newest.isComplete || newest.position.upTo < upTo || newest.position.timeMs !== timeMs;
      }
      hasProgress ||= record !== undefined;
      heldBytes = heldByOthers + newest.heldBytes;
      queue.pop();
      if (!newest.isComplete && !reader.skipped.has(newest.position.partition)) enqueue(queue, newest);
    }
    return success(null);
  }

  async #open(): Promise<Result<BackwardPartition[]>> {
    const { reader, partitions, start } = this.options;
    const found = [];
    for (const [partition, range] of await reader.ranges(partitions, start.timestamp)) {
      if (!range.ok && reader.trySkip(partition, range.error)) continue;
      if (!range.ok) return range;
      const timeMs = positionTimeMs(Math.min(range.value.maxTimestamp ?? Infinity, start.timestamp ?? Infinity));
      const position = { partition, upTo: startOffset(start, range.value), timeMs };
      if (position.upTo > range.value.start) found.push({ position, logStart: range.value.start });
    }
    const merged = found.sort(byAge).slice(-CURSOR_PARTITIONS_MAX);
    const leftOut = found.at(-CURSOR_PARTITIONS_MAX - 1);
    if (leftOut !== undefined) {
      // All estimates are then the start time, and the merge would read every partition before it fails.
      if (leftOut.position.timeMs === start.timestamp) return TOO_MANY_PARTITIONS;
      merged.push({ position: { ...leftOut.position, upTo: ZERO_OFFSET }, logStart: leftOut.logStart });
    }
    const width = this.#firstWidth(merged.length);
    return success(merged.map(({ position, logStart }) => new BackwardPartition(position, width, logStart)));
  }

  #resume(key: string): BackwardPartition[] {
    const positions = parseBackwardCursor(key, this.options.partitions) ?? [];
    return positions.map((position) => new BackwardPartition(position, this.#firstWidth(positions.length)));
  }

  /** A partition's share of the page, and one more offset, because the last one may be a transaction marker. */
  #firstWidth(partitionCount: number): number {
    return Math.ceil(this.pageSize / partitionCount) + 1;
  }
}

type Positioned = Pick<BackwardPartition, 'position'>;

function byAge({ position: left }: Positioned, { position: right }: Positioned): number {
  return left.timeMs - right.timeMs || left.partition - right.partition;
}

function enqueue(queue: BackwardPartition[], added: BackwardPartition): void {
  queue.splice(queue.findLastIndex((each) => byAge(each, added) < 0) + 1, 0, added);
}
