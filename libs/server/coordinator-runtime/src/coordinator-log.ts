import type { KeyedBytes, LogEntry } from '@milena/coordinator';
import type { LogAppend } from '@milena/log-store';
import {
  addOffset,
  NO_EPOCH,
  success,
  timestampMs,
  ZERO_OFFSET,
  type Offset,
  type Result,
  type TimestampMs,
} from '@milena/model';
import type { Clock } from '@milena/platform';
import { encodeBatch, encodeTransactionMarker } from '@milena/record-batch';
import type { AppendedRange, CommittedValues, ReplicatedLog } from '@milena/replicated-state';
import type { LogPosition } from './log-position';

/** What the log is made from. */
export interface CoordinatorLogOptions {
  readonly clock: Clock;
  /** Appends to the partition if this broker leads it in the epoch. */
  readonly append: (leaderEpoch: number, batches: Buffer) => Result<LogAppend>;
}

/** A coordinator's partition as the log of a replicated state, and which of its batches are not committed yet. */
export class CoordinatorLog implements ReplicatedLog<LogEntry> {
  #uncommitted: (AppendedRange & { readonly epoch: number })[] = [];

  #committedUpTo: LogPosition | undefined;

  constructor(private readonly options: CoordinatorLogOptions) {}

  /** Behind the last batch that was taken out as committed; undefined for none. */
  get committedUpTo(): LogPosition | undefined {
    return this.#committedUpTo;
  }

  append(epoch: number, entries: readonly LogEntry[]): Result<AppendedRange> {
    const appended = this.options.append(epoch, encodeEntries(entries, timestampMs(this.options.clock.wallMs())));
    if (!appended.ok) return appended;
    const range = { baseOffset: appended.value.firstOffset, lastOffset: appended.value.lastOffset };
    this.#uncommitted.push({ ...range, epoch });
    return success(range);
  }

  /** Takes out the batches that are committed now. Their records need not be read: they were written here. */
  takeCommitted(highWatermark: Offset): readonly CommittedValues<LogEntry>[] {
    const count = this.#uncommitted.findIndex(({ lastOffset }) => lastOffset >= highWatermark);
    const committed = this.#uncommitted.splice(0, count < 0 ? this.#uncommitted.length : count);
    const last = committed.at(-1);
    if (last !== undefined) this.#committedUpTo = { nextOffset: addOffset(last.lastOffset, 1), epoch: last.epoch };
    return committed.map((range) => ({ ...range, records: [] }));
  }
}

/** One batch: the end of a transaction, or records, all of them of one transaction or of none. */
function encodeEntries(entries: readonly LogEntry[], timestamp: TimestampMs): Buffer {
  const records: KeyedBytes[] = [];
  for (const entry of entries) {
    if ('type' in entry) return encodeTransactionMarker({ ...entry, timestamp });
    records.push(entry);
  }
  const [first] = entries;
  const transaction = first !== undefined && 'transaction' in first ? first.transaction : undefined;
  return encodeBatch({
    // The leader's log writes the real ones.
    baseOffset: ZERO_OFFSET,
    partitionLeaderEpoch: NO_EPOCH,
    timestamp,
    records,
    ...(transaction === undefined ? {} : { ...transaction, isTransactional: true }),
  });
}
