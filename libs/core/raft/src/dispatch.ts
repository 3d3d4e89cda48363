import { unreachable } from '@milena/model';
import type { ChannelFailureReason } from '@milena/platform';
import { answerDescribeQuorum } from './describe-quorum';
import { failVote, receiveVote } from './elections/election';
import { receiveFetch } from './replication/fetch-requests';
import { failFetch } from './replication/fetch-outcome';
import { receiveRecords } from './replication/fetching';
import { answerBeginQuorumEpoch, answerEndQuorumEpoch, suspectDead, suspectResigned } from './replication/following';
import { failAnnouncement } from './replication/leadership';
import type { RaftRequest, RaftResponse } from './messages';
import { receiveAnnouncement } from './voters/own-voter';
import { answerDescribeReplica, failProbe, receiveProbe } from './voters/probe-voter';
import type { RaftContext } from './raft-context';
import type { OutgoingRequest } from './raft-effects';
import { receiveReadIndex } from './replication/read-index';
import { failFarewell, receiveFarewell } from './elections/resigning';
import { receivePiece } from './snapshots/snapshot-fetching';
import { answerFetchSnapshot } from './snapshots/snapshot-requests';
import { receiveVoterChange } from './voters/voter-changes';
import { answerVote } from './elections/vote-requests';

/** Dispatches an inbound request to its handler. Fetch, ReadIndex and voter changes may be completed later. */
export function receiveRequest(context: RaftContext, requestId: number, request: RaftRequest): void {
  switch (request.type) {
    case 'vote':
      context.effects.answer(requestId, answerVote(context, request));
      return;
    case 'beginQuorumEpoch':
      context.effects.answer(requestId, answerBeginQuorumEpoch(context, request));
      return;
    case 'endQuorumEpoch':
      context.effects.answer(requestId, answerEndQuorumEpoch(context, request));
      return;
    case 'fetch':
      receiveFetch(context, requestId, request);
      return;
    case 'fetchSnapshot':
      context.effects.answer(requestId, answerFetchSnapshot(context, request));
      return;
    case 'describeQuorum':
      context.effects.answer(requestId, answerDescribeQuorum(context, request));
      return;
    case 'readIndex':
      receiveReadIndex(context, requestId, request);
      return;
    case 'describeReplica':
      context.effects.answer(requestId, answerDescribeReplica(context, request));
      return;
    case 'addVoter':
    case 'removeVoter':
    case 'updateVoter':
      receiveVoterChange(context, requestId, request);
      return;
    default:
      unreachable(request);
  }
}

/**
 * Dispatches a response to its handler. The epoch and leader in it are always applied; the rest only if the request is
 * still tracked as in flight.
 */
export function receiveResponse(context: RaftContext, correlationId: number, response: RaftResponse): void {
  const sent = context.outbox.take(correlationId);
  if (response.error === 'INCONSISTENT_CLUSTER_ID' || !context.isPlausible(response.epoch)) {
    if (sent !== undefined) fail(context, sent, 'status');
    return;
  }
  const { role } = context.quorum;
  context.observe(response.epoch, response.leaderId, response.leaderEndpoint);
  // Ignore a response to a request that was sent in a previous role.
  if (sent === undefined || context.quorum.role !== role) return;
  switch (response.type) {
    case 'vote':
      receiveVote(context, sent, response);
      return;
    case 'fetch':
      receiveRecords(context, sent, response);
      if (response.error === 'NOT_LEADER_OR_FOLLOWER') suspectResigned(context, sent.nodeId);
      return;
    case 'fetchSnapshot':
      receivePiece(context, sent, response);
      if (response.error === 'NOT_LEADER_OR_FOLLOWER') suspectResigned(context, sent.nodeId);
      return;
    case 'beginQuorumEpoch':
      context.outbox.succeeded(sent);
      return;
    case 'endQuorumEpoch':
      receiveFarewell(context, sent);
      return;
    case 'describeReplica':
      receiveProbe(context, sent, response);
      return;
    case 'updateVoter':
      receiveAnnouncement(context, response);
      return;
    case 'addVoter':
    case 'removeVoter':
    case 'describeQuorum':
    case 'readIndex':
      // Nothing to do: the sender learns the outcome from its voter set.
      return;
    default:
      unreachable(response);
  }
}

/** Handles an outbound request that failed without a response. */
export function receiveFailure(context: RaftContext, correlationId: number, reason: ChannelFailureReason): void {
  const sent = context.outbox.take(correlationId);
  if (sent !== undefined) fail(context, sent, reason);
}

function fail(context: RaftContext, sent: OutgoingRequest, reason: ChannelFailureReason): void {
  switch (sent.request.type) {
    case 'vote':
      failVote(context, sent);
      break;
    case 'fetch':
    case 'fetchSnapshot':
      failFetch(context, sent, 'silent');
      break;
    case 'beginQuorumEpoch':
      failAnnouncement(context, sent);
      break;
    case 'endQuorumEpoch':
      failFarewell(context, sent);
      break;
    case 'describeReplica':
      failProbe(context, sent);
      break;
    case 'addVoter':
    case 'removeVoter':
    case 'updateVoter':
    case 'describeQuorum':
    case 'readIndex':
      break;
    default:
      unreachable(sent.request);
  }
  if (reason === 'reset' || reason === 'refused') suspectDead(context, sent.nodeId);
}
