import { compareLogEnds, type ErrorName } from '@milena/model';
import type { VoteRequest, VoteResponse } from '../messages';
import type { RaftContext } from '../raft-context';
import { AHEAD_OF_RECOVERY, isAheadOfRecovery } from '../recovery';
import { matchesReplica } from '../voters/replica-key';
import type { Prospective } from '../roles/prospective';

/**
 * Handles a Vote request, standard or pre-vote (Raft section 5.4.1, KIP-595, KIP-996). A request with a higher epoch
 * moves this replica to that epoch. So does a pre-vote, which carries the sender's current epoch and therefore never
 * inflates epochs.
 */
export function handleVoteRequest(context: RaftContext, request: VoteRequest): VoteResponse {
  const error = voteRequestError(context, request);
  if (error !== undefined) return { ...context.responseBase(error), type: 'vote', voteGranted: false };
  context.observe(request.epoch, -1, undefined);
  if (!isAddressedToThisVoter(context, request)) {
    return { ...context.responseBase('INVALID_VOTER_KEY'), type: 'vote', voteGranted: false };
  }
  const voteGranted = request.preVote ? grantsPreVote(context, request) : grantsVote(context, request);
  return { ...context.responseBase('NONE'), type: 'vote', voteGranted };
}

/**
 * Whether the Vote request is addressed to this replica. A key without a directory id addresses a static voter. A
 * non-voter with the same node id does not match: its disk was replaced and lacks what that voter acknowledged.
 */
function isAddressedToThisVoter({ self, quorum }: RaftContext, { voter }: VoteRequest): boolean {
  return matchesReplica(voter, self) && (voter.directoryId !== undefined || quorum.isVoter);
}

function voteRequestError(context: RaftContext, request: VoteRequest): ErrorName | undefined {
  if (request.clusterId !== context.clusterId) return 'INCONSISTENT_CLUSTER_ID';
  const { lastEpoch, lastOffset, epoch, preVote } = request;
  if (lastOffset < 0 || lastEpoch < 0 || (preVote ? lastEpoch > epoch : lastEpoch >= epoch)) return 'INVALID_REQUEST';
  if (!context.isPlausible(epoch)) return 'INVALID_REQUEST';
  if (isAheadOfRecovery(context.log.recoveries(), { offset: lastOffset, epoch: lastEpoch })) return AHEAD_OF_RECOVERY;
  return epoch < context.quorum.epoch ? 'FENCED_LEADER_EPOCH' : undefined;
}

function rank(context: RaftContext, request: Pick<VoteRequest, 'lastOffset' | 'lastEpoch'>): number {
  return compareLogEnds(
    { offset: request.lastOffset, epoch: request.lastEpoch },
    { offset: context.log.endOffset(), epoch: context.log.lastEpoch() },
  );
}

function isUpToDate(context: RaftContext, request: VoteRequest): boolean {
  return rank(context, request) >= 0;
}

function grantsPreVote(context: RaftContext, request: VoteRequest): boolean {
  const { role } = context.quorum;
  if (role.name === 'leader') return false;
  if (role.name === 'follower' && role.hasFetched && !role.isLeaderSuspect) return false;
  if (role.name === 'prospective') {
    handleRivalPreVote(context, role, request);
    // This replica is about to become a candidate. If the rival also won its pre-vote, they would split the vote.
    if (role.ballot.outcome === 'won' && !role.outranked) return false;
  }
  return isUpToDate(context, request);
}

/**
 * Breaks the tie between two prospective voters, to avoid a split vote: the lower-ranked one (by log end, then node id)
 * yields. The higher-ranked one counts the rival's pre-vote as granted, because a prospective voter rejects only logs
 * that are behind its own.
 */
function handleRivalPreVote(context: RaftContext, role: Prospective, { candidate, ...request }: VoteRequest): void {
  if (!context.history.latest.includes(candidate)) return;
  const order = rank(context, request);
  if (order > 0 || (order === 0 && candidate.id > context.self.id)) role.outranked = true;
  else role.ballot.recount(candidate.id);
}

/**
 * Decides a standard vote, and records it if granted. The log of a candidate that already has this replica's vote is
 * checked again: the candidate may have lost unflushed records in a power failure since.
 */
function grantsVote(context: RaftContext, request: VoteRequest): boolean {
  const { role, votedFor, leaderId } = context.quorum;
  if (role.name !== 'unattached' && role.name !== 'prospective') return false;
  if (votedFor !== undefined) return matchesReplica(votedFor, request.candidate) && isUpToDate(context, request);
  if (leaderId !== undefined || !isUpToDate(context, request)) return false;
  context.quorum.grantVote(request.candidate, context.nowMs);
  return true;
}
