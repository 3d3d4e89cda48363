import type { RemoveVoterRequest } from '../messages';
import type { RaftContext } from '../raft-context';
import type { ReplicaKey } from './replica-key';
import { voterChangeError, type VoterChangeError } from './voter-change-error';
import type { VoterSet } from './voter-set';

/** Validates a RemoveVoter request against the voter set. Returns the error, if any. */
export function validateRemoveVoter(context: RaftContext, request: RemoveVoterRequest): VoterChangeError | undefined {
  const { voter, onlyIfInactive } = request;
  const voters = context.history.latest;
  if (!voters.includes(voter)) {
    return voterChangeError(
      'VOTER_NOT_FOUND',
      `the voter set has no voter with id ${voter.id} and the given directory id`,
    );
  }
  if (voters.size === 1) return voterChangeError('INVALID_REQUEST', 'the only voter cannot be removed');
  if (onlyIfInactive === true && isActive(context, voter)) {
    return voterChangeError(
      'DUPLICATE_VOTER',
      `voter ${voter.id} with directory id ${voter.directoryId} is still running; every controller needs its own node.id`,
    );
  }
  return undefined;
}

/**
 * Whether the voter is the leader or has fetched within two fetch timeouts. A new leader gives every voter the full
 * time, and a leader that has just stalled may not have read the voter's fetch yet.
 */
function isActive({ quorum, nowMs, settings }: RaftContext, voter: ReplicaKey): boolean {
  const { role } = quorum;
  if (role.name !== 'leader' || nowMs < role.stallGraceEndMs) return true;
  const progress = role.voter(voter);
  return progress === undefined || nowMs - (progress.lastContactMs ?? role.sinceMs) < 2 * settings.fetchTimeoutMs;
}

export function withoutVoter(voters: VoterSet, { voter }: RemoveVoterRequest): VoterSet {
  return voters.without(voter.id);
}
