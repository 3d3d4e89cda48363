import { supportsDynamicVoters } from './kraft-versions';
import type { UpdateVoterRequest } from '../messages';
import type { RaftContext } from '../raft-context';
import { refusedChange, type RefusedChange } from './refused-change';
import type { VoterSet } from './voter-set';

/** Validates an UpdateVoter request. Returns the error, if any. */
export function updateRefusal(
  { quorum, history }: RaftContext,
  { epoch, voter, kraftVersions }: UpdateVoterRequest,
): RefusedChange | undefined {
  if (epoch < quorum.epoch) return refusedChange('FENCED_LEADER_EPOCH', "the voter's epoch is older than the leader's");
  if (epoch > quorum.epoch)
    return refusedChange('UNKNOWN_LEADER_EPOCH', "the voter's epoch is newer than the leader's");
  if (!history.latest.includes(voter)) {
    return refusedChange(
      'VOTER_NOT_FOUND',
      `the voter set has no voter with id ${voter.id} and the given directory id`,
    );
  }
  if (history.isWritten && !supportsDynamicVoters(kraftVersions)) {
    return refusedChange('INVALID_REQUEST', 'a voter must support kraft.version 1');
  }
  return undefined;
}

/** Returns the voter set with the voter's entry updated. */
export function withUpdate(voters: VoterSet, { voter, endpoint, kraftVersions }: UpdateVoterRequest): VoterSet {
  return voters.with({ key: voter, endpoint, kraftVersions });
}
