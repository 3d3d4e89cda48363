import type { LogAppend } from '@milena/log-store';
import {
  addOffset,
  NO_EPOCH,
  success,
  timestampMs,
  ZERO_OFFSET,
  type KeyedBytes,
  type LogEntry,
  type Offset,
  type Result,
  type TimestampMs,
} from '@milena/model';
import type { Clock } from '@milena/platform';
import { encodeBatch, encodeTransactionMarker } from '@milena/record-batch';
import type { AppendedRange, CommittedValues, ReplicatedLog } from '@milena/replicated-state';
import type { LogPosition } from './log-position';

export interface CoordinatorLogOptions {
  readonly clock: Clock;
  /** Appends to the partition if this broker leads it in the given epoch. */
  readonly append: (leaderEpoch: number, batches: Buffer) => Result<LogAppend>;
}

/** Adapts a coordinator's partition to a `ReplicatedLog`, and tracks its uncommitted batches. */
export class CoordinatorLog implements ReplicatedLog<LogEntry> {
  #uncommitted: (AppendedRange & { readonly epoch: number })[] = [];

  #committedUpTo: LogPosition | undefined;

  constructor(private readonly options: CoordinatorLogOptions) {}

  /** The position after the last batch that `takeCommitted` returned; undefined if there is none. */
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

  /**
   * Removes and returns the batches below the high watermark. Their records are omitted, since this coordinator wrote
   * them.
   */
  takeCommitted(highWatermark: Offset): readonly CommittedValues<LogEntry>[] {
    const count = this.#uncommitted.findIndex(({ lastOffset }) => lastOffset >= highWatermark);
    const committed = this.#uncommitted.splice(0, count < 0 ? this.#uncommitted.length : count);
    const last = committed.at(-1);
    if (last !== undefined) this.#committedUpTo = { nextOffset: addOffset(last.lastOffset, 1), epoch: last.epoch };
    return committed.map((range) => ({ ...range, records: [] }));
  }
}

/** Encodes one batch: a transaction marker, or records that belong to one transaction or to none. */
function encodeEntries(entries: readonly LogEntry[], timestamp: TimestampMs): Buffer {
  const records: KeyedBytes[] = [];
  for (const entry of entries) {
    if ('type' in entry) return encodeTransactionMarker({ ...entry, timestamp });
    records.push(entry);
  }
  const [first] = entries;
  const transaction = first !== undefined && 'transaction' in first ? first.transaction : undefined;
  return encodeBatch({
    // Placeholders. The leader's log assigns the real offset and epoch.
    baseOffset: ZERO_OFFSET,
    partitionLeaderEpoch: NO_EPOCH,
    timestamp,
    records,
    ...(transaction === undefined ? {} : { ...transaction, isTransactional: true }),
  });
}
