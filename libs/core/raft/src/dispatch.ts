import { unreachable } from '@milena/model';
import type { ChannelFailureReason } from '@milena/platform';
import { handleDescribeQuorumRequest } from './describe-quorum';
import { handleVoteFailure, handleVoteResponse } from './elections/election';
import { handleFetchRequest } from './replication/fetch-requests';
import { handleFetchFailure } from './replication/fetch-outcome';
import { handleFetchResponse } from './replication/fetching';
import {
  handleBeginQuorumEpochRequest,
  handleEndQuorumEpochRequest,
  suspectDead,
  suspectResigned,
} from './replication/following';
import { handleBeginQuorumEpochFailure, resign } from './replication/leadership';
import type { RaftRequest, RaftResponse } from './messages';
import { handleOwnVoterResponse } from './voters/own-voter';
import { handleDescribeReplicaRequest, handleProbeFailure, handleProbeResponse } from './voters/probe-voter';
import type { RaftContext } from './raft-context';
import type { OutgoingRequest } from './raft-effects';
import { AHEAD_OF_RECOVERY } from './recovery';
import { handleReadIndexRequest } from './replication/read-index';
import { handleEndQuorumEpochFailure, handleEndQuorumEpochResponse } from './elections/resigning';
import { handleFetchSnapshotResponse } from './snapshots/snapshot-fetching';
import { handleFetchSnapshotRequest } from './snapshots/snapshot-requests';
import { handleVoterChangeRequest } from './voters/voter-changes';
import { handleVoteRequest } from './elections/vote-requests';

/** Dispatches an inbound request to its handler. Fetch, ReadIndex and voter changes may be completed later. */
export function handleRequest(context: RaftContext, requestId: number, request: RaftRequest): void {
  switch (request.type) {
    case 'vote':
      context.effects.respond(requestId, handleVoteRequest(context, request));
      return;
    case 'beginQuorumEpoch':
      context.effects.respond(requestId, handleBeginQuorumEpochRequest(context, request));
      return;
    case 'endQuorumEpoch':
      context.effects.respond(requestId, handleEndQuorumEpochRequest(context, request));
      return;
    case 'fetch':
      handleFetchRequest(context, requestId, request);
      return;
    case 'fetchSnapshot':
      context.effects.respond(requestId, handleFetchSnapshotRequest(context, request));
      return;
    case 'describeQuorum':
      context.effects.respond(requestId, handleDescribeQuorumRequest(context, request));
      return;
    case 'readIndex':
      handleReadIndexRequest(context, requestId, request);
      return;
    case 'describeReplica':
      context.effects.respond(requestId, handleDescribeReplicaRequest(context, request));
      return;
    case 'addVoter':
    case 'removeVoter':
    case 'updateVoter':
      handleVoterChangeRequest(context, requestId, request);
      return;
    default:
      unreachable(request);
  }
}

/**
 * Dispatches a response to its handler. The epoch and leader in it are always applied; the rest only if the request is
 * still tracked as in flight.
 */
export function handleResponse(context: RaftContext, correlationId: number, response: RaftResponse): void {
  const sent = context.outbox.take(correlationId);
  if (response.error === 'INCONSISTENT_CLUSTER_ID' || !context.isPlausible(response.epoch)) {
    if (sent !== undefined) fail(context, sent, 'status');
    return;
  }
  if (response.error === AHEAD_OF_RECOVERY) {
    if (sent !== undefined) handleAheadOfRecovery(context, sent);
    return;
  }
  const { role } = context.quorum;
  context.observe(response.epoch, response.leaderId, response.leaderEndpoint);
  // Ignore a response to a request that was sent in a previous role.
  if (sent === undefined || context.quorum.role !== role) return;
  switch (response.type) {
    case 'vote':
      handleVoteResponse(context, sent, response);
      return;
    case 'fetch':
      handleFetchResponse(context, sent, response);
      if (response.error === 'NOT_LEADER_OR_FOLLOWER') suspectResigned(context, sent.nodeId);
      return;
    case 'fetchSnapshot':
      handleFetchSnapshotResponse(context, sent, response);
      if (response.error === 'NOT_LEADER_OR_FOLLOWER') suspectResigned(context, sent.nodeId);
      return;
    case 'beginQuorumEpoch':
      context.outbox.succeeded(sent);
      return;
    case 'endQuorumEpoch':
      handleEndQuorumEpochResponse(context, sent);
      return;
    case 'describeReplica':
      handleProbeResponse(context, sent, response);
      return;
    case 'updateVoter':
      handleOwnVoterResponse(context, response);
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

/**
 * Handles the rejection of this replica's log by a recovered quorum. The replica keeps its log and goes on fetching,
 * because a second recovery may include that log. A former voter must neither lead nor start elections meanwhile.
 */
function handleAheadOfRecovery(context: RaftContext, sent: OutgoingRequest): void {
  const { quorum } = context;
  fail(context, sent, 'status');
  quorum.isAheadOfRecovery = true;
  if (quorum.role.name === 'leader') resign(context, quorum.role);
  else quorum.votersChanged(context.nowMs);
}

/** Handles an outbound request that failed without a response. */
export function handleRequestFailure(context: RaftContext, correlationId: number, reason: ChannelFailureReason): void {
  const sent = context.outbox.take(correlationId);
  if (sent !== undefined) fail(context, sent, reason);
}

function fail(context: RaftContext, sent: OutgoingRequest, reason: ChannelFailureReason): void {
  switch (sent.request.type) {
    case 'vote':
      handleVoteFailure(context, sent);
      break;
    case 'fetch':
    case 'fetchSnapshot':
      handleFetchFailure(context, sent, 'silent');
      break;
    case 'beginQuorumEpoch':
      handleBeginQuorumEpochFailure(context, sent);
      break;
    case 'endQuorumEpoch':
      handleEndQuorumEpochFailure(context, sent);
      break;
    case 'describeReplica':
      handleProbeFailure(context, sent);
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
