import { supportsDynamicVoters } from './kraft-versions';
import type { UpdateVoterRequest } from '../messages';
import type { RaftContext } from '../raft-context';
import { voterChangeError, type VoterChangeError } from './voter-change-error';
import type { VoterSet } from './voter-set';

/** Validates an UpdateVoter request. Returns the error, if any. */
export function validateUpdateVoter(
  { quorum, history }: RaftContext,
  { epoch, voter, kraftVersions }: UpdateVoterRequest,
): VoterChangeError | undefined {
  if (epoch < quorum.epoch)
    return voterChangeError('FENCED_LEADER_EPOCH', "the voter's epoch is older than the leader's");
  if (epoch > quorum.epoch)
    return voterChangeError('UNKNOWN_LEADER_EPOCH', "the voter's epoch is newer than the leader's");
  if (!history.latest.includes(voter)) {
    return voterChangeError(
      'VOTER_NOT_FOUND',
      `the voter set has no voter with id ${voter.id} and the given directory id`,
    );
  }
  if (history.isWritten && !supportsDynamicVoters(kraftVersions)) {
    return voterChangeError('INVALID_REQUEST', 'a voter must support kraft.version 1');
  }
  return undefined;
}

/** Returns the voter set with the voter's entry updated. */
export function withUpdate(voters: VoterSet, { voter, endpoint, kraftVersions }: UpdateVoterRequest): VoterSet {
  return voters.with({ key: voter, endpoint, kraftVersions });
}
