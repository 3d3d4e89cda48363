import { minOffset, offset, type Offset } from '@milena/model';
import type { EpochEnd } from './replica-fetch';

/** The offsets and leader epochs of a log, as needed to decide on truncation. */
export interface EpochHistory {
  readonly logStartOffset: Offset;
  readonly logEndOffset: Offset;
  /** Returns the largest epoch at or below `epoch` with its end offset (KIP-101), or undefined if there is none. */
  endOffsetForEpoch(epoch: number): EpochEnd | undefined;
}

/**
 * Checks a follower's position against the leader's log (KIP-595). Returns undefined if the follower's log is a prefix
 * of the leader's, `out-of-range` if the leader has no end offset for that epoch, and otherwise the diverging epoch.
 */
export function divergenceOf(
  leader: EpochHistory,
  position: { readonly fetchOffset: Offset; readonly lastFetchedEpoch: number },
): EpochEnd | 'out-of-range' | undefined {
  if (position.lastFetchedEpoch < 0) return undefined;
  const end = leader.endOffsetForEpoch(position.lastFetchedEpoch);
  if (end === undefined || end.endOffset < 0) return 'out-of-range';
  const isPrefix = end.epoch === position.lastFetchedEpoch && end.endOffset >= position.fetchOffset;
  return isPrefix ? undefined : end;
}

/**
 * Returns the offset to which a follower truncates after a diverging epoch response (KIP-101, KIP-279). If the follower
 * lacks that epoch, it truncates to the end of its next lower epoch, and the next fetch shows whether that was enough.
 * The high watermark is never used, because a follower learns it late.
 */
export function truncationOffset(follower: EpochHistory, diverging: EpochEnd): Offset {
  const { logEndOffset } = follower;
  if (diverging.endOffset < 0) return logEndOffset;
  const leaderEnd = offset(diverging.endOffset);
  const mine = diverging.epoch < 0 ? undefined : follower.endOffsetForEpoch(diverging.epoch);
  if (mine === undefined || mine.endOffset < 0) return minOffset(leaderEnd, logEndOffset);
  const myEnd = minOffset(offset(mine.endOffset), logEndOffset);
  return mine.epoch === diverging.epoch ? minOffset(myEnd, leaderEnd) : myEnd;
}

/** What a follower does after OFFSET_OUT_OF_RANGE. */
export type OutOfRangeAction =
  | { readonly kind: 'truncate-to'; readonly offset: Offset }
  | { readonly kind: 'restart-at'; readonly offset: Offset }
  | { readonly kind: 'continue' };

/**
 * Decides how a follower handles OFFSET_OUT_OF_RANGE, which is never fatal (KAFKA-7414). A follower that is ahead of
 * the leader truncates; one that is behind the leader's log start offset empties its log and restarts there.
 */
export function outOfRangeAction(
  follower: Pick<EpochHistory, 'logEndOffset'>,
  leader: { readonly logStartOffset: Offset; readonly logEndOffset: Offset },
): OutOfRangeAction {
  if (leader.logEndOffset < follower.logEndOffset) return { kind: 'truncate-to', offset: leader.logEndOffset };
  if (leader.logStartOffset > follower.logEndOffset) return { kind: 'restart-at', offset: leader.logStartOffset };
  return { kind: 'continue' };
}
