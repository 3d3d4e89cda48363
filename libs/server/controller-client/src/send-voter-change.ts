import { addVoterRpc, removeVoterRpc } from '@milena/cluster-protocol';
import type { Result } from '@milena/model';
import type { AddVoterRequest, RemoveVoterRequest, VoterChangeResponse } from '@milena/raft';
import type { LeaderCall, QuorumLeaderChannel } from './quorum-leader-channel';

/**
 * Sends a voter change to the quorum leader. If that leader fails, the change is retried on the next one, and succeeds
 * also if the first attempt had been applied.
 */
export function sendVoterChange(
  quorum: Pick<QuorumLeaderChannel, 'send'>,
  request: AddVoterRequest | RemoveVoterRequest,
  call: Pick<LeaderCall, 'timeoutMs' | 'trace'>,
): Promise<Result<VoterChangeResponse>> {
  return request.type === 'addVoter'
    ? quorum.send(addVoterRpc, request, { ...call, kind: 'change', alreadyMade: 'DUPLICATE_VOTER' })
    : quorum.send(removeVoterRpc, request, { ...call, kind: 'change', alreadyMade: 'VOTER_NOT_FOUND' });
}
