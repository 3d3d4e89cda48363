import type { MetadataImage, MirrorPartition } from '@milena/metadata';
import { NO_OFFSET, type Uuid } from '@milena/model';

/** A group offset above `endOffset` that was committed before `epoch` points to records that a truncation has deleted. */
export interface TruncatedOffsets {
  readonly topic: string;
  readonly partition: number;
  readonly endOffset: number;
  /** The partition's `truncationEpoch`. */
  readonly epoch: number;
}

/**
 * Returns the leader epoch of a mirror partition's last truncation, or of its cutover after that; undefined if the
 * partition has never followed a truncation. A group coordinator stores it with each offset, which orders commits and
 * truncations without comparing the clocks of two nodes.
 */
export function truncationEpoch(image: MetadataImage, topicId: Uuid, partition: number): number | undefined {
  const state = image.mirrorPartition(topicId, partition);
  if (state === undefined || state.truncatedOffsetCount === 0) return undefined;
  return image.mirrorTopic(topicId)?.firstWritableEpoch ?? state.truncation?.leaderEpoch;
}

/** Whether a group's coordinator did not know of the `truncationEpoch` `epoch` when it stored an offset. */
export function predatesTruncation(
  committed: { readonly truncationEpoch?: number },
  epoch: number | undefined,
): boolean {
  return epoch !== undefined && (committed.truncationEpoch ?? -1) < epoch;
}

/** Returns the group offsets that are void in the partitions of a mirror topic that have followed a truncation. */
export function truncatedOffsets(image: MetadataImage, topicId: Uuid): readonly TruncatedOffsets[] {
  const topic = image.topicById(topicId)?.name;
  if (topic === undefined) return [];
  return [...image.mirrorPartitions(topicId)].flatMap(([partition, state]) => {
    const epoch = truncationEpoch(image, topicId, partition);
    const endOffset = endOffsetOf(state);
    return epoch === undefined || endOffset === undefined ? [] : { topic, partition, endOffset, epoch };
  });
}

/** The cutover also covers an offset that was on its way to the group's coordinator during the truncation. */
function endOffsetOf({ truncation, cutover }: MirrorPartition): number | undefined {
  if (cutover === undefined) return truncation?.offset;
  const isEstimate = cutover.mirrorStableOffset === NO_OFFSET;
  return isEstimate ? undefined : cutover.mirrorEndOffset;
}
