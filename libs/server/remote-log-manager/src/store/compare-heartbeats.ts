import type { RemoteStorageState } from '@milena/metadata';
import type { Random } from '@milena/platform';
import { versionPrefix } from '@milena/remote-log';

/** A start waits for two intervals, so a long `remote.log.manager.task.interval.ms` does not apply to heartbeats. */
export const HEARTBEAT_INTERVAL_MS_MAX = 30_000;

/** Returns the sequence number in the name of a heartbeat; 0 for no heartbeat. */
export function sequenceOf(heartbeat: string): number {
  return Number(/^\d{12}(?=-)/.exec(heartbeat)?.[0] ?? 0);
}

/** Returns the milliseconds after which the writer of a heartbeat writes the next one; 0 for no heartbeat. */
export function intervalMsOf(heartbeat: string): number {
  return Math.min(HEARTBEAT_INTERVAL_MS_MAX, Number(/-[0-9a-f]{16}-(\d+)$/.exec(heartbeat)?.[1] ?? 0));
}

/** Returns a name that no copy of the cluster chooses too: `SEQUENCE-RANDOM-INTERVAL`. */
export function newHeartbeat(sequence: number, random: Random, intervalMs: number): string {
  return `${versionPrefix(sequence)}-${Buffer.from(random.bytes(8)).toString('hex')}-${intervalMs}`;
}

/**
 * Compares the heartbeats in the metadata log with the names in the store (decision 91).
 * - `current`: the store has the newest heartbeat, and no later or rival one.
 * - `unwritten`: the store has the one before it, or the cluster has no earlier one.
 * - `forked`: the store has a heartbeat that this cluster has not committed, so another copy of the cluster has run.
 * - `store-behind`: the store lacks a heartbeat that this cluster has written, so it is an old or incomplete copy.
 */
export function compareHeartbeats(
  { heartbeat, previousHeartbeat }: Pick<RemoteStorageState, 'heartbeat' | 'previousHeartbeat'>,
  stored: readonly string[],
): 'current' | 'unwritten' | 'forked' | 'store-behind' {
  const isRival = (name: string): boolean =>
    name !== heartbeat && sequenceOf(name) >= Math.max(1, sequenceOf(heartbeat));
  if (stored.some(isRival)) return 'forked';
  if (heartbeat === '' || stored.includes(heartbeat)) return 'current';
  return previousHeartbeat === '' || stored.includes(previousHeartbeat) ? 'unwritten' : 'store-behind';
}
