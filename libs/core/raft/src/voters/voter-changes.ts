import { unreachable } from '@milena/model';
import { appendVoters } from './append-voters';
import { respondToVoterChange, endVoterChange } from './end-voter-change';
import { completeDelayedFetches, maybeAdvanceHighWatermark } from '../replication/fetch-requests';
import { announceVoter } from './kraft-upgrade';
import type { VoterChangeRequest, AddVoterRequest, RemoveVoterRequest, UpdateVoterRequest } from '../messages';
import { SUPPORTED_KRAFT_VERSIONS, supportsDynamicVoters } from './kraft-versions';
import { sendProbe } from './probe-voter';
import type { RaftContext } from '../raft-context';
import type { RaftSettings } from '../raft-options';
import type { ReplicaKey } from './replica-key';
import { voterChangeError, type VoterChangeError } from './voter-change-error';
import type { Leader, VoterChange } from '../roles/leader';
import type { VoterSet } from './voter-set';

/** Upper limit on the timeout of an AddVoter request, which blocks all other voter changes while it runs. */
const ADD_TIMEOUT_MAX_MS = 60_000;

/**
 * Handles AddVoter, RemoveVoter and UpdateVoter (KIP-853). The leader allows one change at a time, and none before it
 * has committed a record of its own epoch. So two voter sets that can be in effect at once differ by one voter, and
 * their majorities always overlap (Raft dissertation, section 4.1).
 */
export function handleVoterChangeRequest(context: RaftContext, requestId: number, request: VoterChangeRequest): void {
  const { role } = context.quorum;
  const rejected = validateVoterChange(context, request);
  if (rejected !== undefined || role.name !== 'leader') {
    respondToVoterChange(
      context,
      { requestId, request },
      rejected ?? voterChangeError('NOT_LEADER_OR_FOLLOWER', 'another node is the quorum leader'),
    );
    return;
  }
  if (request.type === 'updateVoter' && !context.history.isWritten) {
    announceVoter(role, request);
    respondToVoterChange(context, { requestId, request });
    return;
  }
  role.change = {
    requestId,
    request,
    deadlineMs: context.nowMs + timeoutOf(request, context.settings),
    stage: request.type === 'removeVoter' ? 'ready' : 'probing',
    probe: undefined,
    kraftVersions: undefined,
  };
}

/**
 * Returns the timeout of a voter change. UpdateVoter gets half the request timeout, so that the response arrives before
 * the sending voter gives up.
 */
function timeoutOf(request: VoterChangeRequest, { requestTimeoutMs }: RaftSettings): number {
  if (request.type === 'addVoter') return Math.min(request.timeoutMs, ADD_TIMEOUT_MAX_MS);
  return request.type === 'updateVoter' ? requestTimeoutMs / 2 : requestTimeoutMs;
}

function validateVoterChange(context: RaftContext, request: VoterChangeRequest): VoterChangeError | undefined {
  const { clusterId, history, quorum } = context;
  if (request.clusterId !== undefined && request.clusterId !== clusterId) {
    return voterChangeError('INCONSISTENT_CLUSTER_ID', "the request's cluster id does not match this cluster");
  }
  if (quorum.role.name !== 'leader')
    return voterChangeError('NOT_LEADER_OR_FOLLOWER', 'this node is not the quorum leader');
  if (!history.isWritten && request.type !== 'updateVoter') {
    return voterChangeError(
      'UNSUPPORTED_VERSION',
      'the voter set is static (kraft.version 0); upgrade kraft.version to 1 to change it',
    );
  }
  if (request.voter.directoryId === undefined) {
    return voterChangeError('INVALID_REQUEST', "the request must include the voter's directory id");
  }
  if (!history.isWritten) return validateByType(context, request);
  if (quorum.role.change !== undefined) {
    return voterChangeError('REQUEST_TIMED_OUT', 'another voter set change is in progress; retry later');
  }
  const { highWatermark } = quorum.role;
  if (highWatermark === undefined) {
    return voterChangeError('REQUEST_TIMED_OUT', 'the leader has not committed a record of its epoch yet');
  }
  if ((history.latestOffset ?? 0) >= highWatermark) {
    return voterChangeError('REQUEST_TIMED_OUT', 'the previous voter set change is not committed yet; retry later');
  }
  return validateByType(context, request) ?? validateNotOvertaken(context, request);
}

/** Rejects a request that was sent before the latest change of the voter set, which it could undo (decision 33). */
function validateNotOvertaken({ history }: RaftContext, request: VoterChangeRequest): VoterChangeError | undefined {
  if (request.type === 'updateVoter' || request.knownHighWatermark === undefined) return undefined;
  if (request.knownHighWatermark > (history.latestOffset ?? 0)) return undefined;
  return voterChangeError('INVALID_UPDATE_VERSION', 'the voter set has changed since the request was sent; retry');
}

function validateByType(context: RaftContext, request: VoterChangeRequest): VoterChangeError | undefined {
  const { latest } = context.history;
  switch (request.type) {
    case 'addVoter':
      return validateAddVoter(latest, request);
    case 'removeVoter':
      return validateRemoveVoter(context, request);
    case 'updateVoter':
      return validateUpdateVoter(context, request);
    default:
      return unreachable(request);
  }
}

/** Advances the voter change in progress through its stages. Returns the time of the next poll. */
export function pollVoterChange(context: RaftContext, leader: Leader): number {
  const { change } = leader;
  if (change === undefined) return Infinity;
  if (change.stage === 'catchingUp' && isCaughtUp(context, leader, change)) change.stage = 'ready';
  if (change.stage === 'ready') append(context, leader, change);
  if (change.stage === 'committing' && isCommitted(context, leader)) {
    endVoterChange(context, leader);
    return Infinity;
  }
  if (context.nowMs >= change.deadlineMs) {
    endVoterChange(context, leader, voterChangeError('REQUEST_TIMED_OUT', overdue(change)));
    return Infinity;
  }
  return Math.min(change.deadlineMs, change.stage === 'probing' ? sendProbe(context, change) : Infinity);
}

/**
 * Whether the new voter was caught up within the last fetch timeout. Adding a lagging voter could block commits until
 * it catches up.
 */
function isCaughtUp({ nowMs, settings }: RaftContext, leader: Leader, { request }: VoterChange): boolean {
  const caughtUpMs = leader.observer(request.voter)?.lastCaughtUpMs;
  return caughtUpMs !== undefined && nowMs - caughtUpMs <= settings.fetchTimeoutMs;
}

/** Appends the new voter set. It takes effect at once, also for the leader's own majority calculation. */
function append(context: RaftContext, leader: Leader, change: VoterChange): void {
  appendVoters(context, leader.epoch, changed(context.history.latest, change));
  change.stage = 'committing';
  if (change.request.type === 'addVoter' && !change.request.ackWhenCommitted) endVoterChange(context, leader);
  maybeAdvanceHighWatermark(context, leader);
  completeDelayedFetches(context, leader);
}

function changed(voters: VoterSet, { request, kraftVersions }: VoterChange): VoterSet {
  switch (request.type) {
    case 'addVoter':
      return voters.with({
        key: request.voter,
        endpoint: request.endpoint,
        kraftVersions: kraftVersions ?? SUPPORTED_KRAFT_VERSIONS,
      });
    case 'removeVoter':
      return voters.without(request.voter.id);
    case 'updateVoter':
      return voters.with({ key: request.voter, endpoint: request.endpoint, kraftVersions: request.kraftVersions });
    default:
      return unreachable(request);
  }
}

function isCommitted({ history }: RaftContext, leader: Leader): boolean {
  return leader.highWatermark !== undefined && (history.latestOffset ?? 0) < leader.highWatermark;
}

function overdue({ stage, request }: VoterChange): string {
  if (stage === 'committing') return 'the new voter set was appended but is not committed yet';
  if (stage === 'catchingUp') return `voter ${request.voter.id} is still catching up with the log`;
  return `voter ${request.voter.id} could not be reached at its endpoint`;
}

/**
 * Fails the voter change in progress when leadership ends. The next leader may still commit an appended change, or
 * truncate it.
 */
export function abortVoterChange(context: RaftContext, leader: Leader): void {
  endVoterChange(
    context,
    leader,
    voterChangeError('NOT_LEADER_OR_FOLLOWER', 'this node lost the quorum leadership during the voter set change'),
  );
}

/** Whether the leader's own removal from the voter set is committed, so that it must resign. */
export function isLeaderRemoved(context: RaftContext, leader: Leader): boolean {
  const { history, self } = context;
  return history.isWritten && !history.latest.includes(self) && isCommitted(context, leader);
}

/** Validates an AddVoter request. Node ids are unique, so a voter with a replaced disk must be removed first. */
function validateAddVoter(voters: VoterSet, { voter }: AddVoterRequest): VoterChangeError | undefined {
  if (voters.voter(voter.id) === undefined) return undefined;
  return voterChangeError('DUPLICATE_VOTER', `a voter with id ${voter.id} is already in the voter set`);
}

/** Validates a RemoveVoter request against the voter set. Returns the error, if any. */
function validateRemoveVoter(context: RaftContext, request: RemoveVoterRequest): VoterChangeError | undefined {
  const { voter, onlyIfInactive } = request;
  const voters = context.history.latest;
  if (!voters.includes(voter)) return voterNotFound(voter);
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

/** Validates an UpdateVoter request. Returns the error, if any. */
function validateUpdateVoter(
  { quorum, history }: RaftContext,
  { epoch, voter, kraftVersions }: UpdateVoterRequest,
): VoterChangeError | undefined {
  if (epoch < quorum.epoch)
    return voterChangeError('FENCED_LEADER_EPOCH', "the voter's epoch is older than the leader's");
  if (epoch > quorum.epoch)
    return voterChangeError('UNKNOWN_LEADER_EPOCH', "the voter's epoch is newer than the leader's");
  if (!history.latest.includes(voter)) return voterNotFound(voter);
  if (history.isWritten && !supportsDynamicVoters(kraftVersions)) {
    return voterChangeError('INVALID_REQUEST', 'a voter must support kraft.version 1');
  }
  return undefined;
}

function voterNotFound({ id }: ReplicaKey): VoterChangeError {
  return voterChangeError('VOTER_NOT_FOUND', `the voter set has no voter with id ${id} and the given directory id`);
}
