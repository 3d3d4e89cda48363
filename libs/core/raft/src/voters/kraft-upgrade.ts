import { failure, success, type Result } from '@milena/model';
import { appendVoters } from './append-voters';
import { completeDelayedFetches, maybeAdvanceHighWatermark } from '../replication/fetch-requests';
import { DYNAMIC_VOTERS, SUPPORTED_KRAFT_VERSIONS, supportsDynamicVoters } from './kraft-versions';
import type { UpdateVoterRequest } from '../messages';
import type { RaftContext } from '../raft-context';
import type { Leader } from '../roles/leader';
import { VoterSet, type Voter } from './voter-set';

/** A request to upgrade kraft.version. */
export interface KraftUpgrade {
  /** The epoch in which the caller expects this replica to be the leader. */
  readonly epoch: number;
  readonly version: number;
  /** Whether to only validate the upgrade without applying it. */
  readonly validateOnly: boolean;
}

/** Stores in the leader's memory the directory id and supported versions that a static voter reported (KIP-853). */
export function announceVoter(leader: Leader, { voter, kraftVersions }: UpdateVoterRequest): void {
  leader.announced.set(voter.id, { directoryId: voter.directoryId, kraftVersions });
}

/**
 * Upgrades a static quorum to a dynamic one (KIP-853, KAFKA-16538). kraft.version 1 and the voter set are appended as
 * one batch, which takes effect at once and is undone only by truncation. Does nothing if the level is already in
 * effect.
 *
 * Errors: NOT_CONTROLLER; INVALID_UPDATE_VERSION for a downgrade or an unsupported level; FEATURE_UPDATE_FAILED until
 * every voter has reported its directory id; REQUEST_TIMED_OUT until the leader has committed a record of its epoch.
 */
export function upgradeKraftVersion(
  context: RaftContext,
  { epoch, version, validateOnly }: KraftUpgrade,
): Result<void> {
  const { history, quorum } = context;
  const { role } = quorum;
  if (role.name !== 'leader' || role.epoch !== epoch) {
    return failure('NOT_CONTROLLER', `this node is not the leader of the metadata log in epoch ${epoch}`);
  }
  const current = history.isWritten ? DYNAMIC_VOTERS : 0;
  if (version === current) return success(undefined);
  if (version < current) {
    return failure(
      'INVALID_UPDATE_VERSION',
      'kraft.version cannot be downgraded: a dynamic quorum cannot become static',
    );
  }
  const { max } = SUPPORTED_KRAFT_VERSIONS;
  if (version > max) return failure('INVALID_UPDATE_VERSION', `the highest supported kraft.version is ${max}`);
  if (role.highWatermark === undefined) {
    return failure('REQUEST_TIMED_OUT', 'the leader has not committed a record of its epoch yet');
  }
  const voters = announcedVoters(context, role);
  if (!voters.ok || validateOnly) return voters.ok ? success(undefined) : voters;
  appendVoters(context, epoch, voters.value, [{ type: 'kraftVersion', version }]);
  maybeAdvanceHighWatermark(context, role);
  completeDelayedFetches(context, role);
  return success(undefined);
}

/**
 * Builds the voter set for the upgrade from the static voters and their reported directory ids. It uses the configured
 * endpoints, which are known to work. A voter that reports another endpoint is probed there after the upgrade
 * (KAFKA-20661).
 */
function announcedVoters({ self, history }: RaftContext, leader: Leader): Result<VoterSet> {
  const voters: Voter[] = [];
  for (const { key, endpoint } of history.latest.voters) {
    const isSelf = key.id === self.id;
    const own = { directoryId: self.directoryId, kraftVersions: SUPPORTED_KRAFT_VERSIONS };
    const { directoryId, kraftVersions } = (isSelf ? own : leader.announced.get(key.id)) ?? {};
    if (directoryId === undefined || kraftVersions === undefined) {
      return failure(
        'FEATURE_UPDATE_FAILED',
        `voter ${key.id} has not reported its directory id to the leader; check that it is running and retry`,
      );
    }
    if (!supportsDynamicVoters(kraftVersions)) {
      const { min, max } = kraftVersions;
      return failure('INVALID_UPDATE_VERSION', `voter ${key.id} supports only kraft.version ${min} to ${max}`);
    }
    voters.push({ key: { id: key.id, directoryId }, endpoint, kraftVersions });
  }
  return success(VoterSet.of(voters));
}
