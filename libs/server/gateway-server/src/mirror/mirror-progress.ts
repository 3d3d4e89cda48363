import { isReadOnlyMirror, type MetadataImage } from '@milena/metadata';
import { totalOffsetLag, type LinkTopic, type OffsetLag } from '@milena/mirror';
import { NO_NODE } from '@milena/model';
import { indexesOf } from './link-scope';
import type { MirrorStatus } from './mirror-status';

/** How far a partition, a topic or a link is behind its source. An unknown lag is undefined, and never 0. */
export interface MirrorProgress {
  /** In offsets. */
  readonly lag: number | undefined;
  /** What `lag` is the total of. */
  readonly partitionLags: readonly OffsetLag[];
  readonly lagMs: number | undefined;
  /** The first error; empty if there is none. */
  readonly error: string;
  readonly stoppedPartitionCount: number;
  readonly missedOffsetCount: number;
  readonly truncatedOffsetCount: number;
}

interface PartitionProgress extends MirrorProgress {
  readonly endOffset: number | undefined;
  readonly stableOffset: number | undefined;
  readonly sourceEndOffset: number | undefined;
}

const known = (offset = -1): number | undefined => (offset < 0 ? undefined : offset);

/** Combines the metadata of a partition with what brokers report. A writable topic has the offsets of its cutover. */
export function partitionProgress(
  image: MetadataImage,
  status: MirrorStatus,
  { id, mirror }: LinkTopic,
  index: number,
): PartitionProgress {
  const { stop, cutover, missedOffsetCount = 0, truncatedOffsetCount = 0 } = image.mirrorPartition(id, index) ?? {};
  const isReadOnly = isReadOnlyMirror(mirror);
  const live = isReadOnly ? status.partition(id, index) : undefined;
  const endOffset = known(isReadOnly ? live?.highWatermark : cutover?.mirrorEndOffset);
  const sourceEndOffset = isReadOnly ? status.sourceEndOffset(id, index) : known(cutover?.sourceEndOffset);
  // From a truncation on, the source has other records than the mirror.
  const sharedEnd = stop?.reason === 'source-truncated' ? stop.offset : endOffset;
  const lastKnown =
    sharedEnd === undefined || sourceEndOffset === undefined ? undefined : Math.max(0, sourceEndOffset - sharedEnd);
  // Unlike a promotion, a failover has not checked the source.
  const isCurrent = mirror.state === 'promoted' || (live?.lagMs === 0 && live.sourceEndOffset >= 0);
  const partitionLags = [{ lastKnown, isCurrent }];
  const leaderless = image.partition(id, index)?.leader === NO_NODE ? 'the partition has no leader' : '';
  return {
    endOffset,
    stableOffset: known(isReadOnly ? live?.lastStableOffset : cutover?.mirrorStableOffset),
    sourceEndOffset,
    lag: totalOffsetLag(partitionLags),
    partitionLags,
    // A leader that has never reached the source cannot know that it is caught up.
    lagMs: live?.lagMs === 0 && live.sourceEndOffset < 0 ? undefined : live?.lagMs,
    error: isReadOnly ? (stop?.message ?? live?.error ?? leaderless) : '',
    stoppedPartitionCount: Number(isReadOnly && stop !== undefined),
    missedOffsetCount,
    truncatedOffsetCount,
  };
}

/** Adds up the progress of a topic's partitions. */
export function topicProgress(image: MetadataImage, status: MirrorStatus, each: LinkTopic): MirrorProgress {
  const partitions = indexesOf(each).map((index) => partitionProgress(image, status, each, index));
  const failing = partitions.findIndex(({ error }) => error !== '');
  const error = failing < 0 ? '' : `partition ${failing}: ${partitions[failing]?.error}`;
  return { ...totalProgress(partitions), error: (isReadOnlyMirror(each.mirror) && each.mirror.failure) || error };
}

/** Adds up the counts and the lags of `parts`, and takes their highest lag in time. */
export function totalProgress(parts: readonly MirrorProgress[]): Omit<MirrorProgress, 'error'> {
  const sum = (field: keyof MirrorProgress & `${string}Count`): number =>
    parts.reduce((total, part) => total + part[field], 0);
  const partitionLags = parts.flatMap((part) => part.partitionLags);
  const hasLagMs = parts.every(({ lagMs }) => lagMs !== undefined);
  return {
    lag: totalOffsetLag(partitionLags),
    partitionLags,
    lagMs: hasLagMs ? parts.reduce((most, { lagMs = 0 }) => Math.max(most, lagMs), 0) : undefined,
    stoppedPartitionCount: sum('stoppedPartitionCount'),
    missedOffsetCount: sum('missedOffsetCount'),
    truncatedOffsetCount: sum('truncatedOffsetCount'),
  };
}
