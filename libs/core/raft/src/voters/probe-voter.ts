import { NO_NODE } from '@milena/model';
import { endVoterChange } from './end-voter-change';
import { SUPPORTED_KRAFT_VERSIONS, supportsDynamicVoters } from './kraft-versions';
import type { DescribeReplicaRequest, DescribeReplicaResponse } from '../messages';
import type { OutgoingRequest } from '../raft-effects';
import type { RaftContext } from '../raft-context';
import { voterChangeError } from './voter-change-error';
import { matchesReplica } from './replica-key';
import type { VoterChange } from '../roles/leader';

/**
 * Sends DescribeReplica to verify an endpoint before it enters the voter set. Once committed, an unreachable endpoint
 * would persist across restarts (KAFKA-20661). Returns the time of the next poll.
 */
export function sendProbe(context: RaftContext, change: VoterChange): number {
  const { request } = change;
  if (request.type === 'removeVoter') return Infinity;
  const readyAtMs = context.outbox.readyAtMs(NO_NODE, 'describeReplica');
  if (readyAtMs > context.nowMs) return readyAtMs;
  change.probe = { type: 'describeReplica', clusterId: context.clusterId, replica: request.voter };
  // Use NO_NODE: the endpoint is unverified, so a connection failure must not be attributed to the node.
  context.outbox.send({ nodeId: NO_NODE, endpoint: request.endpoint }, change.probe);
  return Infinity;
}

/** Handles the DescribeReplica response of the endpoint being verified. */
export function handleProbeResponse(
  context: RaftContext,
  sent: OutgoingRequest,
  response: DescribeReplicaResponse,
): void {
  const { role } = context.quorum;
  context.outbox.succeeded(sent);
  if (role.name !== 'leader' || role.change?.stage !== 'probing' || role.change.probe !== sent.request) return;
  const { change } = role;
  const { voter } = change.request;
  const isExpected = response.error === 'NONE' && matchesReplica(voter, response.replica);
  if (!isExpected) {
    const message = `voter identity mismatch at endpoint: replica ${response.replica.id} responded, not voter ${voter.id} with the given directory id`;
    endVoterChange(context, role, voterChangeError('INVALID_VOTER_KEY', message));
    return;
  }
  if (!supportsDynamicVoters(response.kraftVersions)) {
    endVoterChange(
      context,
      role,
      voterChangeError('INVALID_REQUEST', `voter ${voter.id} does not support kraft.version 1`),
    );
    return;
  }
  change.kraftVersions = response.kraftVersions;
  change.stage = change.request.type === 'addVoter' ? 'catchingUp' : 'ready';
}

/**
 * Handles a DescribeReplica request that failed or reached another cluster. It is retried until the change times out.
 */
export function handleProbeFailure(context: RaftContext, sent: OutgoingRequest): void {
  context.outbox.failed(sent, context.nowMs, context.settings.fetchTimeoutMs / 2);
}

export function handleDescribeReplicaRequest(
  context: RaftContext,
  request: DescribeReplicaRequest,
): DescribeReplicaResponse {
  const isSelf = matchesReplica(request.replica, context.self);
  const isOfCluster = request.clusterId === context.clusterId;
  const error = isOfCluster ? (isSelf ? 'NONE' : 'INVALID_VOTER_KEY') : 'INCONSISTENT_CLUSTER_ID';
  return {
    ...context.responseBase(error),
    type: 'describeReplica',
    replica: context.self,
    kraftVersions: SUPPORTED_KRAFT_VERSIONS,
  };
}
