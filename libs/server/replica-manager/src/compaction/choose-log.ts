import type { CleanablePart } from '@milena/log-store';
import type { TimestampMs } from '@milena/model';
import type { Partition } from '../partition/partition';

/** A log that can be compacted, and how much of it. */
export interface CleanableLog {
  readonly partition: Partition;
  readonly part: CleanablePart;
  /** Share of its bytes, 0 to 1, that was never compacted. */
  readonly dirtyRatio: number;
}

/** What there is to compact of a partition. Throws DiskError and MalformedInput. */
export function cleanableLog(partition: Partition, now: TimestampMs): CleanableLog {
  const { log, firstUncleanableOffset, settings } = partition;
  const { minLagMs, maxLagMs } = settings.compaction;
  const part = log.cleanable({ firstUnstable: firstUncleanableOffset, now, minLagMs, maxLagMs });
  const bytes = part.cleanBytes + part.cleanableBytes;
  return { partition, part, dirtyRatio: bytes === 0 ? 0 : part.cleanableBytes / bytes };
}

/** The dirtiest log that is worth while, or has waited longer than its topic allows; undefined when there is none. */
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
