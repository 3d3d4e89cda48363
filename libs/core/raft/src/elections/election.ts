import { fetchFromBootstrapServers } from '../replication/fetching';
import { becomeLeader } from '../replication/leadership';
import type { VoteRequest, VoteResponse } from '../messages';
import type { OutgoingRequest } from '../raft-effects';
import type { RaftContext } from '../raft-context';
import type { Candidate } from '../roles/candidate';
import type { Prospective } from '../roles/prospective';

/** Runs the pre-vote of a prospective voter. Returns the time of the next poll. */
export function pollProspective(context: RaftContext, role: Prospective): number {
  const { quorum, nowMs } = context;
  const outcome = role.ballot.outcome;
  if (outcome === 'won') {
    if (role.outranked) role.yieldUntilMs ??= nowMs + context.timing.yieldMs(nowMs - role.sinceMs);
    if (role.yieldUntilMs !== undefined && nowMs < role.yieldUntilMs) return role.yieldUntilMs;
    quorum.becomeCandidate(nowMs);
    return nowMs;
  }
  const isHopeless = outcome === 'lost' || (outcome === 'stalled' && quorum.eagerAttemptsLeft > 0);
  if (isHopeless || nowMs >= role.electionDeadlineMs) {
    abandonElection(context, role);
    return nowMs;
  }
  return Math.min(role.electionDeadlineMs, sendVoteRequests(context, role), fetchFromBootstrapServers(context, role));
}

/** Ends a failed pre-vote. The voter follows its previous leader again, if any, since it may still be alive. */
function abandonElection(context: RaftContext, role: Prospective): void {
  const { quorum, nowMs } = context;
  if (role.leader === undefined) {
    quorum.becomeUnattached(role.epoch, undefined, nowMs);
    return;
  }
  quorum.becomeFollower(role.epoch, role.leader, nowMs);
  if (quorum.role.name !== 'follower' || quorum.eagerAttemptsLeft === 0) return;
  quorum.role.isLeaderSuspect = true;
  quorum.role.suspicionDeadlineMs = nowMs + context.timing.retryJitterMs();
}

/** Runs the election of a candidate. Returns the time of the next poll. */
export function pollCandidate(context: RaftContext, role: Candidate): number {
  const { quorum, nowMs } = context;
  const outcome = role.ballot.outcome;
  if (outcome === 'won') {
    becomeLeader(context, role.ballot.grantingIds);
    return nowMs;
  }
  const isDecided = outcome === 'lost' || outcome === 'stalled';
  if (isDecided && quorum.eagerAttemptsLeft > 0 && !role.isShortened) {
    role.isShortened = true;
    role.electionDeadlineMs = Math.min(role.electionDeadlineMs, nowMs + context.timing.retryJitterMs());
  }
  if (nowMs >= role.electionDeadlineMs) {
    quorum.becomeProspective(nowMs);
    return nowMs;
  }
  return Math.min(role.electionDeadlineMs, outcome === 'lost' ? Infinity : sendVoteRequests(context, role));
}

/**
 * Sends a Vote request to each voter that has not responded and is not in backoff. Returns the time of the next poll.
 */
function sendVoteRequests(context: RaftContext, role: Prospective | Candidate): number {
  let nextMs = Infinity;
  for (const id of role.ballot.unrecordedIds) {
    const voter = context.history.latest.voter(id);
    if (voter === undefined) continue;
    if (context.outbox.isBackingOff(id, context.nowMs)) role.ballot.recordFailure(id);
    const readyAtMs = context.outbox.readyAtMs(id, 'vote');
    if (readyAtMs > context.nowMs) {
      nextMs = Math.min(nextMs, readyAtMs);
      continue;
    }
    const request: VoteRequest = {
      type: 'vote',
      clusterId: context.clusterId,
      voter: voter.key,
      epoch: role.epoch,
      candidate: context.self,
      lastEpoch: context.log.lastEpoch(),
      lastOffset: context.log.endOffset(),
      preVote: role.name === 'prospective',
    };
    context.outbox.send({ nodeId: id, endpoint: voter.endpoint }, request);
  }
  return nextMs;
}

/** Handles the response to a Vote request that was sent in the current role. */
export function handleVoteResponse(context: RaftContext, sent: OutgoingRequest, response: VoteResponse): void {
  const { role } = context.quorum;
  if (role.name !== 'prospective' && role.name !== 'candidate') return;
  if (response.error === 'NONE') {
    role.ballot.record(sent.nodeId, response.voteGranted);
    return;
  }
  handleVoteFailure(context, sent);
}

/** Handles a failed Vote request. It is retried after a short backoff, because the voter may be just starting. */
export function handleVoteFailure(context: RaftContext, sent: OutgoingRequest): void {
  const { role } = context.quorum;
  if (role.name !== 'prospective' && role.name !== 'candidate') return;
  role.ballot.recordFailure(sent.nodeId);
  context.outbox.failed(sent, context.nowMs, context.settings.retryBackoffMs);
}
