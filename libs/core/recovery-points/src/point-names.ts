/** A restore from a running cluster may still be reading the point before the newest. */
const RETAINED_POINTS_MIN = 2;
const OVERDUE_INTERVALS = 3;
const OVERDUE_MS_MIN = 60_000;
const NAME = /^(\d{9})-(\d{12})-(\d{14})$/;

/** Identifies a recovery point. No clock decides the order: the generation does, and then the sequence number. */
interface PointId {
  /** See `storeGeneration`. */
  readonly generation: number;
  readonly sequence: number;
  /** The wall clock of its coordinator before it took the group offsets, in milliseconds since 1970. */
  readonly timeMs: number;
}

const digits = (value: number, count: number): string => String(value).padStart(count, '0');

/** Returns `GENERATION-SEQUENCE`, with which the name of a point and the names of its backup segments begin. */
export function pointRank({ generation, sequence }: Omit<PointId, 'timeMs'>): string {
  return `${digits(generation, 9)}-${digits(sequence, 12)}`;
}

/** Returns the name of a point. Names sort from the oldest point to the newest. */
export function pointName(point: PointId): string {
  return `${pointRank(point)}-${digits(point.timeMs, 14)}`;
}

/** Returns undefined for a text that `pointName` does not produce. */
export function parsePointName(name: string): PointId | undefined {
  const [generation, sequence = 0, timeMs = 0] = NAME.exec(name)?.slice(1).map(Number) ?? [];
  return generation === undefined ? undefined : { generation, sequence, timeMs };
}

/**
 * Returns the first of the sorted `names` that are no longer needed. The newest point that is older than the retention
 * stays, so that every later time has a point, and a deleted topic stays for the whole retention.
 *
 * A wall clock alone is no proof of an age. The time from one point to the next counts only until the first was overdue,
 * so a clock that jumps, in either direction, changes the ages by at most that much.
 */
export function expiredPoints(
  names: readonly string[],
  { nowMs, retentionMs, intervalMs }: Readonly<Record<'nowMs' | 'retentionMs' | 'intervalMs', number>>,
): readonly string[] {
  const stepMsMax = overdueMs(intervalMs);
  let laterMs = nowMs;
  let ageMs = 0;
  for (const [index, name] of [...names.entries()].reverse()) {
    const timeMs = parsePointName(name)?.timeMs ?? laterMs;
    ageMs += Math.max(-stepMsMax, Math.min(laterMs - timeMs, stepMsMax));
    laterMs = timeMs;
    if (ageMs >= retentionMs) return names.slice(0, Math.max(0, Math.min(index, names.length - RETAINED_POINTS_MIN)));
  }
  return [];
}

/** Whether the newest point is too old, for a `remote.log.backup.interval.ms` that is not -1. */
export function isPointOverdue(ageMs: number, intervalMs: number): boolean {
  return ageMs > overdueMs(intervalMs);
}

function overdueMs(intervalMs: number): number {
  return Math.max(OVERDUE_MS_MIN, OVERDUE_INTERVALS * intervalMs);
}
