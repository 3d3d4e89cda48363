import type { PartitionLog } from '@milena/log-store';
import { NO_EPOCH, ZERO_OFFSET, type Offset } from '@milena/model';

/** A place in a log up to which somebody knows its records. */
export interface LogPosition {
  /** Everything below is known. */
  readonly nextOffset: Offset;
  /** Leader epoch of the last record that is known; NO_EPOCH for none. */
  readonly epoch: number;
}

/** Nothing is known yet. */
export const LOG_BEGINNING: LogPosition = { nextOffset: ZERO_OFFSET, epoch: NO_EPOCH };

/** The place before `nextOffset` in a log as it is now. */
export function positionBefore(log: PartitionLog, nextOffset: Offset): LogPosition {
  // What the log says, not its last batch: who compares the two again and again must find them equal.
  return nextOffset === ZERO_OFFSET ? LOG_BEGINNING : { nextOffset, epoch: log.epochAt((nextOffset - 1) as Offset) };
}

/** Whether what is known is the beginning of the log as it is now: it may have been cut, or begun anew, since. */
export function isBeginningOf(log: PartitionLog, { nextOffset, epoch }: LogPosition): boolean {
  if (nextOffset === ZERO_OFFSET) return true;
  return nextOffset <= log.logEndOffset && log.epochAt((nextOffset - 1) as Offset) === epoch;
}
