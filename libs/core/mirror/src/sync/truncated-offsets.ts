import type { MetadataImage, MirrorCutover } from '@milena/metadata';
import { NO_OFFSET, type Int64, type Uuid } from '@milena/model';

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

/**
 * Returns where a group must continue if its offset points to records that a truncation has deleted since the commit;
 * otherwise undefined.
 */
export function rewoundOffset(
  image: MetadataImage,
  { topicId, partition }: { readonly topicId: Uuid; readonly partition: number },
  committed: { readonly offset: Int64; readonly truncationEpoch?: number },
): number | undefined {
  const state = image.mirrorPartition(topicId, partition);
  if (state === undefined || !predatesTruncation(committed, truncationEpoch(image, topicId, partition)))
    return undefined;
  const { earlierTruncations = [], truncation, cutover } = state;
  const ends = [...earlierTruncations, ...(truncation === undefined ? [] : [truncation])]
    .filter(({ leaderEpoch }) => predatesTruncation(committed, leaderEpoch))
    .map(({ offset }) => offset);
  // The cutover also covers an offset that was on its way to the group's coordinator during the truncation.
  if (cutover !== undefined && !isEstimate(cutover)) ends.push(cutover.mirrorEndOffset);
  const endOffset = Math.min(...ends);
  return committed.offset > endOffset ? endOffset : undefined;
}

/**
 * Returns the partitions of a mirror topic in which a `rewoundOffset` can be committed. That waits while the cutover is
 * an estimate, because the commit would count as made after it.
 */
export function truncatedPartitions(image: MetadataImage, topicId: Uuid): readonly number[] {
  return [...image.mirrorPartitions(topicId)].flatMap(([partition, { cutover }]) =>
    truncationEpoch(image, topicId, partition) === undefined || isEstimate(cutover) ? [] : partition,
  );
}

function isEstimate(cutover: MirrorCutover | undefined): boolean {
  return cutover?.mirrorStableOffset === NO_OFFSET;
}
