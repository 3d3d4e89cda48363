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
 */
export function expiredPoints(
  names: readonly string[],
  { nowMs, retentionMs }: { readonly nowMs: number; readonly retentionMs: number },
): readonly string[] {
  let lastOld = 0;
  for (const [index, name] of names.entries()) {
    const ageMs = nowMs - (parsePointName(name)?.timeMs ?? nowMs);
    if (ageMs >= retentionMs) lastOld = index;
    // A point from a clock that was ahead expires with the next one, or else it would stop all expiry until its time.
    else if (ageMs >= 0) break;
  }
  return names.slice(0, Math.max(0, Math.min(lastOld, names.length - RETAINED_POINTS_MIN)));
}

/** Whether the newest point is too old, for a `remote.log.backup.interval.ms` that is not -1. */
export function isPointOverdue(ageMs: number, intervalMs: number): boolean {
  return ageMs > Math.max(OVERDUE_MS_MIN, OVERDUE_INTERVALS * intervalMs);
}
