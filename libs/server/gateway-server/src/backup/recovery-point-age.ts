import type { MetadataImage } from '@milena/metadata';
import { isPointOverdue } from '@milena/recovery-points';

/** Returns the time of the newest complete recovery point; undefined if there is none. */
export function recoveryPointMs({ remoteStorage }: MetadataImage): number | undefined {
  const points = remoteStorage?.recoveryPoints;
  return points === undefined || points.complete === 0 ? undefined : points.timeMs;
}

/** Whether a backup that has completed no point since `sinceMs` is overdue. A disabled backup never is. */
export function isOverdue(times: { sinceMs: number | undefined; intervalMs: number; nowMs: number }): boolean {
  const { sinceMs, intervalMs, nowMs } = times;
  return sinceMs !== undefined && intervalMs > 0 && isPointOverdue(nowMs - sinceMs, intervalMs);
}
