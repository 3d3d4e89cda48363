import type { QuorumDescription } from '@milena/raft-driver';
import type { ServerRole } from '@milena/zookeeper';

/** The node whose role is reported. */
export interface ServerRoleOptions {
  readonly nodeId: number;
  readonly isController: boolean;
  /** A follower is synced if it was caught up at or after this time, in ms since the Unix epoch. */
  readonly syncedSinceMs: number;
}

/** A node's role in the metadata quorum, in ZooKeeper's terms. A shim without a controller in its process is an observer. */
export function serverRole(
  { leaderId, voters }: Pick<QuorumDescription, 'leaderId' | 'voters'>,
  { nodeId, isController, syncedSinceMs }: ServerRoleOptions,
): ServerRole {
  if (!isController) return { mode: 'observer' };
  if (leaderId !== nodeId) return { mode: 'follower' };
  const followers = voters.filter(({ id }) => id !== nodeId);
  if (followers.length === 0) return { mode: 'standalone' };
  const synced = followers.filter(({ lastCaughtUpTimestamp = -Infinity }) => lastCaughtUpTimestamp >= syncedSinceMs);
  return { mode: 'leader', syncedFollowers: synced.length };
}
