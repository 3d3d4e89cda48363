import { isDone, isAvailable, type Acquisition, type RecordRun } from './record-run';
import type { RecordRuns } from './record-runs';
import { throttledRecordsMax } from './throttled-records-max';

/** Limit on the runs (state batches) of a share partition, as a multiple of its record lock limit. */
const RUNS_PER_LOCK = 4;

/** The offset range of a record batch read from the log. */
export interface ReadBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** Whether the batch belongs to an aborted transaction and must not be delivered. */
  readonly isSkipped?: boolean;
}

/** A member's request to acquire records from batches read from the log. */
export interface AcquireRequest extends Acquisition {
  /** The offset at which the read started. Offsets between it and the batches were removed by compaction. */
  readonly from: number;
  readonly batches: readonly ReadBatch[];
  /** Maximum number of records. The batch that reaches the limit is acquired in full, unless `isStrict` is set. */
  readonly recordsMax: number;
  readonly isStrict: boolean;
  /** The client's preferred number of records per acquired range. A range ends with the batch that reaches it. */
  readonly batchSize: number;
}

/** A range of records acquired by a member. */
export interface AcquiredRange {
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** The delivery count, including this delivery. */
  readonly deliveryCount: number;
}

/**
 * Acquires the available records of the batches for a member, and new records up to the `locksMax` limit. Throttled records
 * (see `throttledRecordsMax`) are acquired only together with records of the same delivery count.
 */
export function acquireRecords(
  runs: RecordRuns,
  acquiring: AcquireRequest,
  { locksMax, deliveriesMax }: { readonly locksMax: number; readonly deliveriesMax: number },
): readonly AcquiredRange[] {
  const { memberId, untilMs, recordsMax, isStrict, batchSize } = acquiring;
  const acquired: AcquiredRange[] = [];
  let position = Math.max(acquiring.from, runs.startOffset);
  let count = 0;
  let ofRange = 0;
  let countMax = isStrict ? recordsMax : Infinity;
  let isThrottled = false;
  for (const { firstOffset, lastOffset, isSkipped } of acquiring.batches) {
    if (lastOffset < position) continue;
    if (count >= recordsMax) break;
    archiveRange(runs, position, firstOffset - 1);
    position = Math.max(position, firstOffset);
    if (isSkipped === true) archiveRange(runs, position, lastOffset);
    else {
      const last = Math.min(lastOffset, runs.endOffset + newRecordsMax(runs, locksMax) - 1);
      extend(runs, last);
      for (const run of runs.within(position, last).filter(isAvailable)) {
        // A delivery is a complete batch or, where batches are small, as much of the run as the member requests.
        const runLast = runs.within(run.first, run.first + recordsMax - 1)[0]?.last ?? run.last;
        const records = Math.max(lastOffset - firstOffset, runLast - run.first) + 1;
        const throttledMax = throttledRecordsMax({ deliveryCount: run.deliveryCount, records }, deliveriesMax);
        // A new leader repeats the last attempt if its predecessor persisted the count while the record was acquired.
        const deliveryCount = run.deliveryCount + (run.deliveryCount < deliveriesMax ? 1 : 0);
        isThrottled ||= throttledMax < Infinity;
        if (count === 0) countMax = Math.min(countMax, throttledMax);
        else if (isThrottled && acquired.some((range) => range.deliveryCount !== deliveryCount)) return acquired;
        const end = Math.min(run.last, run.first + countMax - count - 1);
        runs.change(run.first, end, (each) => ({ ...each, deliveryCount, acquisition: { memberId, untilMs } }));
        count += end - run.first + 1;
        ofRange = add(acquired, { firstOffset: run.first, lastOffset: end, deliveryCount }, ofRange);
        if (count >= countMax) return acquired;
      }
      if (last < lastOffset) break;
    }
    if (ofRange >= batchSize) ofRange = 0;
    position = lastOffset + 1;
  }
  return acquired;
}

/**
 * Extends the last range if it is contiguous and still open (`ofRange` above 0), or starts a new one. Returns the
 * size of the last range.
 */
function add(acquired: AcquiredRange[], range: AcquiredRange, ofRange: number): number {
  const before = acquired.at(-1);
  const size = range.lastOffset - range.firstOffset + 1;
  const goesOn = before?.deliveryCount === range.deliveryCount && before.lastOffset + 1 === range.firstOffset;
  if (before === undefined || !goesOn || ofRange === 0) {
    acquired.push(range);
    return size;
  }
  acquired[acquired.length - 1] = { ...before, lastOffset: range.lastOffset };
  return ofRange + size;
}

/** How many records beyond the end offset may become in flight before the limit on record locks or on runs is reached. */
export function newRecordsMax(runs: RecordRuns, locksMax: number): number {
  if (runs.length >= RUNS_PER_LOCK * locksMax) return 0;
  let inFlight = 0;
  for (const run of runs) if (!isDone(run)) inFlight += run.last - run.first + 1;
  return Math.max(0, locksMax - inFlight);
}

/** Starts tracking the offsets up to `last` as available. */
function extend(runs: RecordRuns, last: number): void {
  const first = runs.endOffset;
  if (first <= last) runs.push({ first, last, state: 'available', deliveryCount: 0 });
}

/** Archives the available offsets in a range, because they hold no records or only aborted ones. */
function archiveRange(runs: RecordRuns, first: number, last: number): void {
  if (first > last) return;
  extend(runs, last);
  runs.change(first, last, (run): RecordRun => (isAvailable(run) ? { ...run, state: 'archived' } : run));
}
