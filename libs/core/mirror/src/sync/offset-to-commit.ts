import { clampCommittedOffset, type Int64 } from '@milena/model';
import { predatesTruncation } from './truncated-offsets';

/** A group's offset in one partition of the source cluster, and the ends of the mirror partition. */
interface MirroredOffset {
  readonly sourceOffset: number;
  readonly metadata: string;
  /** Whether `sourceOffset` has changed, or may have changed, since it was last synced. */
  readonly hasChanged: boolean;
  readonly highWatermark: number;
  readonly logEndOffset: number;
  /** The `truncationEpoch` of the mirror partition. */
  readonly truncationEpoch: number | undefined;
}

/** A group's offset in this cluster. */
interface LocalOffset {
  readonly offset: Int64;
  readonly metadata: string;
  readonly commitTimestamp: number;
  readonly truncationEpoch?: number;
}

/** Wall-clock times in milliseconds. */
interface Times {
  /** When the ends of the mirror were read. A consumer may since have read and committed beyond them. */
  readonly endsReadAtMs: number;
  /** An older commit is repeated. The source retains the unchanged offset of an active group, so it must not expire. */
  readonly refreshBeforeMs: number;
}

/** Returns what to commit for a group that has no members in this cluster; undefined to leave its offset as it is. */
export function offsetToCommit(
  { sourceOffset, metadata, hasChanged, highWatermark, logEndOffset, truncationEpoch }: MirroredOffset,
  local: LocalOffset | undefined,
  { endsReadAtMs, refreshBeforeMs }: Times,
): { readonly offset: number; readonly metadata: string } | undefined {
  // An offset below the mirror's start stays as it is, so that the consumer learns of the records that it has missed.
  const wanted = clampCommittedOffset({ offset: sourceOffset, metadata }, { logStartOffset: 0, highWatermark });
  if (local === undefined || local.offset < wanted.offset) return wanted;
  if (local.offset === wanted.offset) {
    const hasOtherMetadata = wanted.offset === sourceOffset && local.metadata !== metadata;
    // An offset that is right again after a truncation needs a new commit, or its coordinator would move it back.
    const isStale = local.commitTimestamp < refreshBeforeMs || predatesTruncation(local, truncationEpoch);
    return hasOtherMetadata || isStale ? wanted : undefined;
  }
  // Otherwise the group has moved to this cluster, or a new leader's high watermark has not caught up yet.
  const isBeyondEnd = local.offset > logEndOffset && local.commitTimestamp < endsReadAtMs;
  return isBeyondEnd || (hasChanged && sourceOffset < local.offset) ? wanted : undefined;
}
