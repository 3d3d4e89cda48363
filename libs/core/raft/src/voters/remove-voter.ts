import type { RemoveVoterRequest } from '../messages';
import { refusedChange, type RefusedChange } from './refused-change';
import type { VoterSet } from './voter-set';

/** Validates a RemoveVoter request against the voter set. Returns the error, if any. */
export function removalRefusal(voters: VoterSet, { voter }: RemoveVoterRequest): RefusedChange | undefined {
  if (!voters.includes(voter)) {
    return refusedChange(
      'VOTER_NOT_FOUND',
      `the voter set has no voter with id ${voter.id} and the given directory id`,
    );
  }
  if (voters.size === 1) return refusedChange('INVALID_REQUEST', 'the only voter cannot be removed');
  return undefined;
}

/** Returns the voter set with the request's voter removed. */
export function withoutVoter(voters: VoterSet, { voter }: RemoveVoterRequest): VoterSet {
  return voters.without(voter.id);
}
