import type { OutgoingRequest } from '../raft-effects';
import type { RaftContext } from '../raft-context';
import { heartbeatIntervalMs, type Follower } from '../roles/follower';

/** Maximum backoff between failed fetches. */
const FETCH_BACKOFF_MAX_MS = 100;

/** Records a successful response from the leader: resets the fetch timeout and clears any suspicion of the leader. */
export function followsLeader(context: RaftContext, role: Follower): void {
  role.fetchDeadlineMs = context.nowMs + context.settings.fetchTimeoutMs;
  role.heartbeatDueMs = context.nowMs + heartbeatIntervalMs(context.settings.fetchTimeoutMs);
  role.hasFetched = true;
  role.isLeaderSuspect = false;
  role.suspicionDeadlineMs = undefined;
  role.triesOtherNodes = false;
  context.quorum.eagerAttemptsLeft = 0;
}

/** Delays the next fetch with exponential backoff. */
export function pauseFetch(context: RaftContext, sent: OutgoingRequest): void {
  context.outbox.failed(sent, context.nowMs, FETCH_BACKOFF_MAX_MS);
}

/**
 * Handles a failed fetch: backs off and, if the leader did not respond at all, sends the next fetch to another node to
 * discover a newer leader.
 */
export function handleFetchFailure(context: RaftContext, sent: OutgoingRequest, how: 'responded' | 'silent'): void {
  const { role } = context.quorum;
  pauseFetch(context, sent);
  if (role.name !== 'follower') return;
  // Overrides the flag even if the fetch timeout has just set it: after one fetch elsewhere, retry the leader.
  role.triesOtherNodes = how === 'silent' && sent.nodeId === role.leader.id;
}
