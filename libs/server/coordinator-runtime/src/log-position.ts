import type { PartitionLog } from '@milena/log-store';
import { NO_EPOCH, ZERO_OFFSET, type Offset } from '@milena/model';

/** A position up to which a log has been replayed. */
export interface LogPosition {
  /** The first offset that has not been replayed. */
  readonly nextOffset: Offset;
  /** Leader epoch of the last replayed record; NO_EPOCH for none. */
  readonly epoch: number;
  /** The log's `truncations`, if the replay reached this position when it was below the purge offset. Not persisted. */
  readonly truncations?: number | undefined;
}

/** The position before any record has been replayed. */
export const LOG_BEGINNING: LogPosition = { nextOffset: ZERO_OFFSET, epoch: NO_EPOCH };

/** Returns the position just before `nextOffset` in the current log. */
export function positionBefore(log: PartitionLog, nextOffset: Offset): LogPosition {
  if (nextOffset === ZERO_OFFSET) return LOG_BEGINNING;
  // Use the log's epoch history, not the batch header: `isPrefixOfLog` compares against it and must find them equal.
  const epoch = log.epochAt((nextOffset - 1) as Offset);
  return { nextOffset, epoch, truncations: nextOffset < log.purgeOffset ? log.truncations : undefined };
}

/** Whether the replayed records are still a prefix of the log, which may have been truncated or re-created since. */
export function isPrefixOfLog(log: PartitionLog, { nextOffset, epoch, truncations }: LogPosition): boolean {
  if (nextOffset === ZERO_OFFSET) return true;
  // Records from an earlier copy of the log may need tombstones or markers that this copy lacks (decision 74).
  if (nextOffset < log.purgeOffset && truncations !== log.truncations) return false;
  return nextOffset <= log.logEndOffset && log.epochAt((nextOffset - 1) as Offset) === epoch;
}

/**
 * Returns a function that reports whether the outcome of a read that starts now has become stale: the log was truncated,
 * lost its first records, or was replaced by a move to another log directory.
 */
export function watchLog(partition: { readonly log: PartitionLog }): () => boolean {
  const { log } = partition;
  const { truncations, logStartOffset } = log;
  return () => partition.log !== log || log.truncations !== truncations || log.logStartOffset !== logStartOffset;
}
