import { SUPPORTED_KRAFT_VERSIONS } from './kraft-versions';
import type { AddVoterRequest, KraftVersions } from '../messages';
import { voterChangeError, type VoterChangeError } from './voter-change-error';
import type { VoterSet } from './voter-set';

/** Validates an AddVoter request. Node ids are unique, so a voter with a replaced disk must be removed first. */
export function validateAddVoter(voters: VoterSet, { voter }: AddVoterRequest): VoterChangeError | undefined {
  if (voters.voter(voter.id) === undefined) return undefined;
  return voterChangeError('DUPLICATE_VOTER', `a voter with id ${voter.id} is already in the voter set`);
}

/** Returns the voter set with the new voter added. `kraftVersions` comes from its DescribeReplica response. */
export function withAddedVoter(
  voters: VoterSet,
  { voter, endpoint }: AddVoterRequest,
  kraftVersions: KraftVersions = SUPPORTED_KRAFT_VERSIONS,
): VoterSet {
  return voters.with({ key: voter, endpoint, kraftVersions });
}
