import type { MetadataImage, MirrorPartition, MirrorTopic } from '@milena/metadata';
import { NO_OFFSET, type Uuid } from '@milena/model';

/** A group offset above `endOffset` that was committed until `untilMs` points to records that a truncation has deleted. */
export interface TruncatedOffsets {
  readonly topic: string;
  readonly partition: number;
  readonly endOffset: number;
  /** In milliseconds since 1970. */
  readonly untilMs: number;
}

/** Returns the group offsets that are void in the partitions of a mirror topic that have followed a truncation. */
export function truncatedOffsets(image: MetadataImage, topicId: Uuid): readonly TruncatedOffsets[] {
  const mirror = image.mirrorTopic(topicId);
  const topic = image.topicById(topicId)?.name;
  if (mirror === undefined || topic === undefined) return [];
  return [...image.mirrorPartitions(topicId)].flatMap(([partition, state]) => {
    const limit = state.truncatedOffsetCount > 0 ? limitOf(mirror, state) : undefined;
    return limit === undefined ? [] : { topic, partition, ...limit };
  });
}

/** The cutover also covers an offset that was on its way to the group's coordinator during the truncation. */
function limitOf({ changedAtMs }: MirrorTopic, { truncation, lastLossAtMs, cutover }: MirrorPartition) {
  if (cutover === undefined) return truncation && { endOffset: truncation.offset, untilMs: lastLossAtMs };
  const isEstimate = cutover.mirrorStableOffset === NO_OFFSET;
  return isEstimate ? undefined : { endOffset: cutover.mirrorEndOffset, untilMs: changedAtMs };
}
