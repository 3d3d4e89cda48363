import { minOffset, NO_EPOCH, offset, type Offset } from '@milena/model';
import { truncationOffset, type EpochEnd } from '@milena/replication';

/** The `fetchOffset` and `lastFetchedEpoch` of a fetch. */
export interface FetchPosition {
  readonly offset: Offset;
  /** The leader epoch of the batch before `offset`; -1 if it is unknown. */
  readonly epoch: number;
}

type MirrorLog = Parameters<typeof truncationOffset>[0] & { epochAt(at: Offset): number };

/**
 * Returns the position to try after the source has responded to a fetch from `rejected` with a diverging epoch: where a
 * follower would be after truncating (KIP-595). Repeated until the source accepts a position, this finds the end of the
 * common prefix and deletes nothing. Undefined if the diverging epoch does not contradict `rejected`.
 */
export function positionBeforeDivergence(
  log: MirrorLog,
  rejected: FetchPosition,
  diverging: EpochEnd,
): FetchPosition | undefined {
  const contradicts = diverging.epoch < rejected.epoch || diverging.endOffset < rejected.offset;
  if (rejected.epoch < 0 || diverging.epoch > rejected.epoch || !contradicts) return undefined;
  const end = minOffset(rejected.offset, truncationOffset(log, diverging));
  const epoch = end > log.logStartOffset ? log.epochAt(offset(end - 1)) : NO_EPOCH;
  return end < rejected.offset || epoch < rejected.epoch ? { offset: end, epoch } : undefined;
}
