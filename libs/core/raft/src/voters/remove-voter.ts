import type { RemoveVoterRequest } from '../messages';
import { voterChangeError, type VoterChangeError } from './voter-change-error';
import type { VoterSet } from './voter-set';

/** Validates a RemoveVoter request against the voter set. Returns the error, if any. */
export function validateRemoveVoter(voters: VoterSet, { voter }: RemoveVoterRequest): VoterChangeError | undefined {
  if (!voters.includes(voter)) {
    return voterChangeError(
      'VOTER_NOT_FOUND',
      `the voter set has no voter with id ${voter.id} and the given directory id`,
    );
  }
  if (voters.size === 1) return voterChangeError('INVALID_REQUEST', 'the only voter cannot be removed');
  return undefined;
}

export function withoutVoter(voters: VoterSet, { voter }: RemoveVoterRequest): VoterSet {
  return voters.without(voter.id);
}
