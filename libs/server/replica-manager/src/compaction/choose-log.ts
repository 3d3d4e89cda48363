import type { CleanablePart } from '@milena/log-store';
import type { TimestampMs } from '@milena/model';
import type { Partition } from '../partition/partition';

/** A compacted topic's log, with the part of it that the cleaner may compact. */
export interface CleanableLog {
  readonly partition: Partition;
  readonly part: CleanablePart;
  /** Dirty (not yet compacted) bytes as a fraction of the clean and cleanable bytes, from 0 to 1. */
  readonly dirtyRatio: number;
}

/** Computes the cleanable part of a partition's log. Throws DiskError and MalformedInput. */
export function cleanableLog(partition: Partition, now: TimestampMs): CleanableLog {
  const { log, firstUncleanableOffset, settings } = partition;
  const { minLagMs, maxLagMs } = settings.compaction;
  const part = log.cleanable({ firstUnstable: firstUncleanableOffset, now, minLagMs, maxLagMs });
  const bytes = part.cleanBytes + part.cleanableBytes;
  return { partition, part, dirtyRatio: bytes === 0 ? 0 : part.cleanableBytes / bytes };
}

/** Returns the dirtiest log that exceeds `min.cleanable.dirty.ratio` or `max.compaction.lag.ms`, if any. */
export function chooseLog(logs: readonly CleanableLog[]): CleanableLog | undefined {
  const due = logs.filter(({ partition, part, dirtyRatio }) => {
    const isWorthWhile = dirtyRatio > partition.settings.compaction.minDirtyRatio;
    return part.cleanableBytes > 0 && (isWorthWhile || part.delayMs > 0);
  });
  return due.reduce<CleanableLog | undefined>(
    (best, each) => (best === undefined || each.dirtyRatio > best.dirtyRatio ? each : best),
    undefined,
  );
}
