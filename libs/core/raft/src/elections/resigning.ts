import type { EndQuorumEpochRequest } from '../messages';
import type { OutgoingRequest } from '../raft-effects';
import type { RaftContext, Stopping } from '../raft-context';
import type { Resigned } from '../roles/resigned';

/**
 * Sends EndQuorumEpoch to the voters for a resigned leader, then moves on to the next epoch. Returns the time of the
 * next poll.
 */
export function pollResigned(context: RaftContext, role: Resigned): number {
  const { quorum, nowMs } = context;
  if (nowMs >= role.electionDeadlineMs || isDone(context, role)) {
    quorum.becomeUnattached(role.epoch + 1, undefined, nowMs);
    return nowMs;
  }
  let nextMs = role.electionDeadlineMs;
  for (const id of role.unnotified) {
    const voter = context.history.latest.voter(id);
    if (voter === undefined) continue;
    const readyAtMs = context.outbox.readyAtMs(id, 'endQuorumEpoch');
    if (readyAtMs > nowMs) {
      nextMs = Math.min(nextMs, readyAtMs);
      continue;
    }
    const request: EndQuorumEpochRequest = {
      type: 'endQuorumEpoch',
      clusterId: context.clusterId,
      voter: voter.key,
      leaderId: context.self.id,
      epoch: role.epoch,
      preferredCandidates: role.preferredCandidates,
    };
    context.outbox.send({ nodeId: id, endpoint: voter.endpoint }, request);
  }
  return nextMs;
}

/**
 * Whether this replica was removed from the voter set and has notified all voters of its resignation. It will get no
 * BeginQuorumEpoch, so it has to discover the next leader itself.
 */
function isDone({ quorum }: RaftContext, role: Resigned): boolean {
  return !quorum.canBecomeCandidate && role.preferredCandidates.length > 0 && role.unnotified.size === 0;
}

/** Handles an EndQuorumEpoch response. The voter counts as notified even if it returned an error. */
export function handleEndQuorumEpochResponse(context: RaftContext, sent: OutgoingRequest): void {
  const { role } = context.quorum;
  if (role.name === 'resigned') role.unnotified.delete(sent.nodeId);
}

/** Handles a failed EndQuorumEpoch request. It is retried with backoff for as long as this replica is resigned. */
export function handleEndQuorumEpochFailure(context: RaftContext, sent: OutgoingRequest): void {
  const { role } = context.quorum;
  if (role.name !== 'resigned') return;
  role.unreachable.add(sent.nodeId);
  context.outbox.failed(sent, context.nowMs, context.settings.fetchTimeoutMs / 2);
}

/**
 * Whether a graceful shutdown may complete. A former leader stays up to grant its vote until it knows its successor,
 * the deadline passes, or no other voter is reachable. It never starts another election.
 */
export function mayStop(context: RaftContext, { deadlineMs, isHandingOver }: Stopping): boolean {
  const { role } = context.quorum;
  if (!isHandingOver || context.nowMs >= deadlineMs) return true;
  if (role.name !== 'resigned') return role.name !== 'unattached';
  const isNoVoterNotified = role.unnotified.size === role.preferredCandidates.length;
  return isNoVoterNotified && [...role.unnotified].every((id) => role.unreachable.has(id));
}
