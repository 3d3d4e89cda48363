import { failure, success, type Offset, type Result } from '@milena/model';
import type { LocatedRecords, LogRead } from '@milena/log-store';
import type { Partition } from './partition';
import { onDisk } from './on-disk';

const NO_RECORDS = Buffer.alloc(0);

/** Bytes that a read may still take from the whole answer. */
export interface ReadBudget {
  /** What is left for this partition and those after it. */
  readonly bytes: number;
  /** Whether the first batch may exceed it: so that an answer never stays empty because of a large batch. */
  readonly minOneBatch: boolean;
}

/** Of an answer that copies its records: they are read into what `allocate` gives. */
export interface CopyingBudget extends ReadBudget {
  readonly allocate: (bytes: number) => Buffer;
}

/** Of an answer to a client: beyond `readNowMax` bytes records stay in the log until they are sent. */
export interface LateBudget extends ReadBudget {
  readonly readNowMax: number;
}

/** Offsets [from, upTo) of a partition, and how many bytes of them are wanted. */
export interface ReadRange {
  readonly from: Offset;
  readonly upTo: Offset;
  readonly maxBytes: number;
}

/** Reads whole batches; nothing when the budget is used up. */
export function readRecords(partition: Partition, range: ReadRange, budget: CopyingBudget): Result<Buffer> {
  const wanted = toRead(partition, range, budget);
  if (!wanted.ok || wanted.value === undefined) return wanted.ok ? success(NO_RECORDS) : wanted;
  const read = { ...wanted.value, allocate: budget.allocate };
  const found = onDisk(() => partition.log.read(read));
  return found.ok ? success(found.value.records) : found;
}

/** The same, but large ones are only found. */
export function locateRecords(partition: Partition, range: ReadRange, budget: LateBudget): Result<LocatedRecords> {
  const wanted = toRead(partition, range, budget);
  if (!wanted.ok) return wanted;
  if (wanted.value === undefined) return success({ records: NO_RECORDS, upTo: range.from });
  const read = { ...wanted.value, skipsEmpty: true };
  return onDisk(() => partition.log.locate(read, budget.readNowMax));
}

/** What to ask the log for; undefined when there is nothing to read. */
function toRead(
  { log }: Partition,
  { from, upTo, maxBytes }: ReadRange,
  { bytes, minOneBatch }: ReadBudget,
): Result<LogRead | undefined> {
  if (from < log.logStartOffset || from > log.logEndOffset) {
    return failure('OFFSET_OUT_OF_RANGE', `${from} is outside [${log.logStartOffset}, ${log.logEndOffset}]`);
  }
  const bytesMax = Math.min(maxBytes, bytes);
  const isNothing = from >= upTo || (bytesMax <= 0 && !minOneBatch);
  return success(isNothing ? undefined : { from, upTo, maxBytes: bytesMax, minOneBatch });
}
