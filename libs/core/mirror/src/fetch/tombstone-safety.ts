import type { MirrorCheckpoint } from '@milena/metadata';
import type { Offset } from '@milena/model';

/** The part of `delete.retention.ms` to rely on. The rest allows for clock skew and the duration of a cleaner's pass. */
const RETENTION_SHARE = 0.9;
/** A new leader knows only the last checkpoint, which may be this part of `delete.retention.ms` old. */
const CHECKPOINT_SHARE = 0.25;
const CHECKPOINT_INTERVAL_MS_MIN = 60_000;

/** What the leader of a mirror partition knows about the tombstones of its source. Times are in milliseconds since 1970. */
export interface TombstoneKnowledge {
  readonly createdAtMs: number;
  readonly checkpoint: MirrorCheckpoint | undefined;
  /** When this leader last had all records of the source, or none; -Infinity if it never had. */
  readonly completeAtMs: number;
  readonly logEndOffset: Offset;
  readonly isCompacted: boolean;
  readonly deleteRetentionMs: number;
}

/**
 * Whether the source may have removed a tombstone or a transaction marker that applies to a mirrored record (decision
 * 88). After an acceptance that is false until the mirror has caught up, or a short retention would stop it forever.
 */
export function mayHaveExpired(known: TombstoneKnowledge, nowMs: number): boolean {
  const { checkpoint, completeAtMs, deleteRetentionMs } = known;
  if (checkpoint?.isAccepted === true && completeAtMs <= checkpoint.atMs) return false;
  return Math.floor(nowMs) - Math.max(completeAtMs, persistedMs(known)) > deleteRetentionMs * RETENTION_SHARE;
}

/** Whether the leader should write `completeAtMs` to the metadata log, for the leaders after it. */
export function isCheckpointDue(known: TombstoneKnowledge): boolean {
  const { checkpoint, completeAtMs, isCompacted, deleteRetentionMs } = known;
  if (checkpoint?.isAccepted === true) return completeAtMs > checkpoint.atMs;
  const intervalMs = Math.max(CHECKPOINT_INTERVAL_MS_MIN, deleteRetentionMs * CHECKPOINT_SHARE);
  return isCompacted && completeAtMs - persistedMs(known) > intervalMs;
}

function persistedMs({ checkpoint, logEndOffset, createdAtMs }: TombstoneKnowledge): number {
  return checkpoint !== undefined && checkpoint.offset <= logEndOffset ? checkpoint.atMs : createdAtMs;
}
