import { SUPPORTED_KRAFT_VERSIONS } from './kraft-versions';
import type { UpdateVoterResponse, VoterChangeRequest } from '../messages';
import type { RaftContext } from '../raft-context';
import type { Follower } from '../roles/follower';
import { sameVoter } from './voter-set';

/**
 * Keeps a follower's own entry in the voter set up to date (KIP-853). Returns the time of the next poll.
 *
 * A voter sends UpdateVoter if its endpoint or supported versions differ from its entry; a static voter sends it once
 * to each leader. With auto-join, an observer sends AddVoter, preceded by RemoveVoter for its old entry if its disk was
 * replaced. At most one request is sent per two fetch timeouts, whatever the outcome (KAFKA-17751, KAFKA-19605), plus
 * one right after a voter set change.
 */
export function pollOwnVoter(context: RaftContext, role: Follower): number {
  const { nowMs, outbox, settings } = context;
  const request = role.hasFetched ? wanted(context, role) : undefined;
  if (request === undefined) return Infinity;
  const dueMs = Math.max(role.ownVoterDueMs, outbox.readyAtMs(role.leader.id, request.type));
  if (dueMs > nowMs) return dueMs;
  role.ownVoterDueMs = nowMs + 2 * settings.fetchTimeoutMs;
  outbox.send({ nodeId: role.leader.id, endpoint: role.leader.endpoint }, request);
  return role.ownVoterDueMs;
}

/** Handles an UpdateVoter response. A static voter stops sending once the leader accepts it or does not support it. */
export function handleOwnVoterResponse({ quorum, history }: RaftContext, { error }: UpdateVoterResponse): void {
  const { role } = quorum;
  const isSettled = error === 'NONE' || error === 'UNSUPPORTED_VERSION';
  if (role.name === 'follower' && !history.isWritten && isSettled) role.isAnnounced = true;
}

function wanted(context: RaftContext, role: Follower): VoterChangeRequest | undefined {
  const { self, endpoint, clusterId, history, highWatermark, quorum, settings } = context;
  if (endpoint === undefined || self.directoryId === undefined) return undefined;
  const kraftVersions = SUPPORTED_KRAFT_VERSIONS;
  const update = { type: 'updateVoter', clusterId, epoch: quorum.epoch, voter: self, endpoint, kraftVersions } as const;
  if (context.hasStaticVoters) return quorum.isVoter && !role.isAnnounced ? update : undefined;
  const isSettled = history.latestOffset !== undefined && history.latestOffset < (highWatermark ?? 0);
  if (!isSettled) return undefined;
  const entry = history.latest.voter(self.id);
  if (entry !== undefined && quorum.isVoter) {
    return sameVoter(entry, { key: entry.key, endpoint, kraftVersions }) ? undefined : update;
  }
  if (!context.autoJoin) return undefined;
  if (entry !== undefined) return { type: 'removeVoter', clusterId, voter: entry.key, onlyIfInactive: true };
  // Shorter than the request timeout, so that the leader responds before this replica gives up.
  const timeoutMs = settings.requestTimeoutMs / 2;
  return { type: 'addVoter', clusterId, voter: self, endpoint, timeoutMs, ackWhenCommitted: false };
}
