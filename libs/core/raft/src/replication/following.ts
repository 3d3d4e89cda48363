import { pollFetch } from './fetching';
import type { EndQuorumEpochRequest, EndQuorumEpochResponse } from '../messages';
import type { BeginQuorumEpochRequest, BeginQuorumEpochResponse } from '../messages';
import { pollOwnVoter } from '../voters/own-voter';
import type { RaftContext } from '../raft-context';
import { AHEAD_OF_RECOVERY, isBeforeRecovery } from '../recovery';
import { matchesReplica } from '../voters/replica-key';
import type { Follower } from '../roles/follower';

/** Polls a follower: sends fetches and handles the fetch timeout. Returns the time of the next poll. */
export function pollFollower(context: RaftContext, role: Follower): number {
  const { quorum, nowMs } = context;
  if (context.installing !== undefined) return Infinity;
  if (!quorum.canBecomeCandidate) {
    if (nowMs >= role.fetchDeadlineMs) {
      role.triesOtherNodes = true;
      // Other replicas may already count this one as a voter and need its pre-vote.
      role.hasFetched = false;
      role.fetchDeadlineMs = nowMs + context.settings.fetchTimeoutMs;
    }
    return Math.min(role.fetchDeadlineMs, pollOwnVoter(context, role), pollFetch(context));
  }
  const electionMs = Math.min(role.fetchDeadlineMs, role.suspicionDeadlineMs ?? Infinity);
  if (nowMs >= electionMs) {
    if (nowMs >= role.fetchDeadlineMs) {
      // Treat a fetch timeout like a broken connection: do not wait for the old leader's vote, and retry soon after a
      // split vote.
      context.outbox.backOff(role.leader.id, nowMs + context.settings.suspectRestMs);
      quorum.beginEagerAttempts(role.hasFetched);
    }
    quorum.becomeProspective(nowMs);
    return nowMs;
  }
  return Math.min(electionMs, pollOwnVoter(context, role), pollFetch(context));
}

/**
 * Suspects the leader of having failed, if `nodeId` is the leader. This voter then grants pre-votes, starts its own
 * after `delayMs`, and retries a bounded number of times with short backoffs (decision 11). A live leader is not
 * disrupted, because voters that still fetch from it reject the pre-vote.
 */
function suspect(context: RaftContext, nodeId: number, delayMs: number): void {
  const { quorum, nowMs } = context;
  const { role } = quorum;
  if (role.name !== 'follower' || role.leader.id !== nodeId || !quorum.canBecomeCandidate || role.isLeaderSuspect)
    return;
  if (!quorum.beginEagerAttempts(role.hasFetched)) return;
  role.isLeaderSuspect = true;
  role.suspicionDeadlineMs = nowMs + delayMs;
}

/**
 * Handles a reset or refused connection to `nodeId`. If that is the leader, it is probably dead: a pre-vote starts at
 * once, and leaves the leader out so that connecting to it does not delay the election.
 */
export function suspectDead(context: RaftContext, nodeId: number): void {
  if (context.quorum.leaderId === nodeId)
    context.outbox.backOff(nodeId, context.nowMs + context.settings.suspectRestMs);
  suspect(context, nodeId, 0);
}

/**
 * Handles NOT_LEADER_OR_FOLLOWER from `nodeId`. If that is the leader, it has resigned after a restart or to shut down.
 * If it served fetches until now, its EndQuorumEpoch is imminent, so the pre-vote starts after a short delay.
 */
export function suspectResigned(context: RaftContext, nodeId: number): void {
  const { role } = context.quorum;
  suspect(context, nodeId, role.name === 'follower' && role.hasFetched ? context.timing.retryJitterMs() : 0);
}

/** Handles a BeginQuorumEpoch request, by which a leader announces itself. */
export function handleBeginQuorumEpochRequest(
  context: RaftContext,
  request: BeginQuorumEpochRequest,
): BeginQuorumEpochResponse {
  const response = (error: BeginQuorumEpochResponse['error']): BeginQuorumEpochResponse => {
    return { ...context.responseBase(error), type: 'beginQuorumEpoch' };
  };
  if (request.clusterId !== context.clusterId) return response('INCONSISTENT_CLUSTER_ID');
  if (isBeforeRecovery(context.log.recoveries(), request.epoch)) return response(AHEAD_OF_RECOVERY);
  if (request.epoch < context.quorum.epoch) return response('FENCED_LEADER_EPOCH');
  if (!matchesReplica(request.voter, context.self)) return response('INVALID_VOTER_KEY');
  if (request.leaderId < 0 || request.leaderId === context.self.id) return response('INVALID_REQUEST');
  const fits = context.observe(request.epoch, request.leaderId, request.leaderEndpoint);
  return response(fits ? 'NONE' : 'INVALID_REQUEST');
}

/**
 * Handles an EndQuorumEpoch request. The first preferred candidate starts an election at once, the others after a
 * delay. The first skips the pre-vote, whose only purpose is to protect a live leader (Raft dissertation, section
 * 3.10).
 */
export function handleEndQuorumEpochRequest(
  context: RaftContext,
  request: EndQuorumEpochRequest,
): EndQuorumEpochResponse {
  const { quorum } = context;
  const response = (error: EndQuorumEpochResponse['error']): EndQuorumEpochResponse => {
    return { ...context.responseBase(error), type: 'endQuorumEpoch' };
  };
  if (request.clusterId !== context.clusterId) return response('INCONSISTENT_CLUSTER_ID');
  if (isBeforeRecovery(context.log.recoveries(), request.epoch)) return response(AHEAD_OF_RECOVERY);
  if (request.epoch < quorum.epoch) return response('FENCED_LEADER_EPOCH');
  if (!matchesReplica(request.voter, context.self)) return response('INVALID_VOTER_KEY');
  if (request.leaderId < 0 || request.leaderId === context.self.id) return response('INVALID_REQUEST');
  if (!context.observe(request.epoch, request.leaderId, undefined)) return response('INVALID_REQUEST');
  scheduleSuccession(context, request);
  return response('NONE');
}

/**
 * Schedules this voter's election by its position among the preferred candidates, even if it is already prospective.
 */
function scheduleSuccession(context: RaftContext, { leaderId, preferredCandidates }: EndQuorumEpochRequest): void {
  const { quorum, nowMs } = context;
  const { role } = quorum;
  if ((role.name !== 'follower' && role.name !== 'prospective') || !quorum.canBecomeCandidate) return;
  const position = preferredCandidates.findIndex((key) => matchesReplica(key, context.self));
  // The leader's view of the logs may be stale and the first candidate may lose, so retry with short backoffs.
  quorum.beginEagerAttempts(role.name === 'follower' && role.hasFetched);
  if (position === 0) {
    // The old leader is busy shutting down, and its vote is seldom needed.
    context.outbox.backOff(leaderId, nowMs + context.settings.suspectRestMs);
    if (role.name === 'follower') quorum.becomeProspective(nowMs);
    quorum.becomeCandidate(nowMs);
  } else if (role.name === 'prospective') {
    role.outranked = true;
  } else {
    const delayMs = context.timing.successorDelayMs(position, preferredCandidates.length);
    role.fetchDeadlineMs = Math.min(role.fetchDeadlineMs, nowMs + delayMs);
    role.isLeaderSuspect = true;
  }
}
