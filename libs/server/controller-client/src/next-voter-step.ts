import { endpointText, failure, success, type Endpoint, type Result } from '@milena/model';
import type { ReplicaKey } from '@milena/raft';
import type { QuorumState, ReplicaState } from './quorum-admin';

/** A replica that has not fetched for this long counts as stopped. A running one fetches about twice per second. */
const SILENCE_MS = 5_000;
/** How long a controller that is not a voter may take to start fetching, before its node id counts as a mistake. */
export const CONTROLLER_START_MS = 10_000;

/** The failure for a node id that belongs to no voter, and to no observer that has fetched for CONTROLLER_START_MS. */
export function unknownController(nodeId: number): Result<never> {
  const advice = 'check the id, or format and start that controller and try again';
  return failure('VOTER_NOT_FOUND', `node ${nodeId} is neither a voter nor a running observer; ${advice}`);
}

/** Which controller is to become a voter, and which voter it replaces. */
export interface VoterGoal {
  /** Node id of the controller that is to become a voter. */
  readonly nodeId: number;
  /** Node id of the voter to remove: `nodeId` after a disk replacement, undefined to remove none. */
  readonly replacedId: number | undefined;
  /** The controller's listener; undefined for the one that the leader reports. */
  readonly endpoint: Endpoint | undefined;
}

/** The next step towards a VoterGoal. */
export type VoterStep =
  | { readonly type: 'done' }
  | { readonly type: 'wait'; readonly reason: string }
  | { readonly type: 'add'; readonly voter: ReplicaKey; readonly endpoint: Endpoint }
  | { readonly type: 'remove'; readonly voter: ReplicaKey; readonly onlyIfInactive: boolean };

/**
 * Two descriptions of the quorum with the same leader epoch and voters. One description cannot show whether a replica
 * is running, because a replica that has just stopped still looks caught up in it.
 */
export interface QuorumObservation {
  readonly first: QuorumState;
  readonly latest: QuorumState;
  /** Whether the new controller was seen before it became a voter. */
  readonly sawObserver: boolean;
}

/**
 * Decides the next step from the state of the quorum alone, so that an interrupted replacement can be repeated. Fails
 * if waiting cannot help.
 *
 * A controller with a new node id is added before the old voter is removed. Node ids of voters are unique, so after a
 * disk replacement the old voter is removed first: when it has stopped, and its successor has caught up.
 */
export function nextVoterStep(goal: VoterGoal, observation: QuorumObservation): Result<VoterStep> {
  const { first, latest } = observation;
  const { nodeId, replacedId } = goal;
  if (latest.voters.some(({ replica }) => replica.directoryId === undefined))
    return failure('UNSUPPORTED_VERSION', 'the voter set is static; upgrade kraft.version to 1 to change it');
  if ((latest.highWatermark ?? -1) < (leaderOf(first)?.logEndOffset ?? Infinity))
    return wait('the current voter set is not known to be committed');
  const voter = voterOf(latest, nodeId);
  if (voter === undefined) {
    if (replacedId === undefined || replacedId === nodeId || voterOf(latest, replacedId) !== undefined)
      return promotion(goal, observation);
    return failure('VOTER_NOT_FOUND', `controller ${replacedId} is not a voter; the voters are ${voterIds(latest)}`);
  }
  const activity = activityOf(voter, observation);
  if (activity === 'unknown') return wait(`it is not known yet whether voter ${nodeId} is running`);
  if (activity === 'running') return stepForRunningVoter(goal, voter, observation);
  if (replacedId !== nodeId)
    return failure('DUPLICATE_VOTER', `a stopped voter has the node id ${nodeId}; start it, or replace it`);
  const successor = promotion(goal, observation);
  return successor.ok && successor.value.type === 'add' ? removal(voter, true, observation) : successor;
}

function stepForRunningVoter(
  { nodeId, replacedId }: VoterGoal,
  voter: ReplicaState,
  observation: QuorumObservation,
): Result<VoterStep> {
  const { latest, sawObserver } = observation;
  const duplicates = observersOf(nodeId, observation);
  const running = duplicates.find((each) => activityOf(each, observation) === 'running');
  if (running !== undefined) {
    const both = `voter ${nodeId} (${describe(voter)}) is still running, and so is an observer with its node id (${describe(running)})`;
    return failure('DUPLICATE_VOTER', `${both}; stop one of them: every node needs its own node.id`);
  }
  if (duplicates.length > 0) return wait(`it is not known yet whether another node with the id ${nodeId} is running`);
  const replaced = replacedId === nodeId ? undefined : voterOf(latest, replacedId);
  if (replaced === undefined) return success({ type: 'done' });
  // An interrupted replacement leaves an even number of voters. Otherwise the id is likely wrong, and the quorum would
  // shrink unnoticed.
  if (!sawObserver && latest.voters.length % 2 === 1) {
    const effect = `controller ${nodeId} is already a voter, so this would only remove voter ${replacedId}`;
    return failure('DUPLICATE_VOTER', `${effect}; if that is intended, remove the voter instead of replacing it`);
  }
  return removal(replaced, false, observation);
}

/** Adds the one running observer with the goal's node id, once it has caught up. */
function promotion(goal: VoterGoal, observation: QuorumObservation): Result<VoterStep> {
  const { nodeId } = goal;
  const candidates = observersOf(nodeId, observation);
  const [observer, second] = candidates;
  if (observer === undefined) {
    const { first, latest } = observation;
    if (voterOf(latest, nodeId) === undefined && leaderTimeMs(latest) - leaderTimeMs(first) >= CONTROLLER_START_MS)
      return unknownController(nodeId);
    return wait(`no new controller ${nodeId} fetches the metadata log; format it with the cluster id, and start it`);
  }
  if (second !== undefined)
    return wait(
      `several observers have the node id ${nodeId} (${candidates.map(describe).join('; ')}); stop all but one`,
    );
  if (!isCaughtUp(observer, observation)) return wait(`observer ${nodeId} has not caught up yet`);
  const endpoint = goal.endpoint ?? observer.endpoint;
  if (endpoint !== undefined) return success({ type: 'add', voter: observer.replica, endpoint });
  const needs = 'process.roles and, with TLS, its certificate must have the role controller';
  return failure('INVALID_REQUEST', `observer ${nodeId} reports no controller listener; its ${needs}`);
}

/** Removes a voter, once a majority of the other voters has caught up. */
function removal(voter: ReplicaState, onlyIfInactive: boolean, observation: QuorumObservation): Result<VoterStep> {
  const others = observation.latest.voters.filter((each) => each !== voter);
  const behind = others.filter((each) => !isCaughtUp(each, observation)).map(({ replica }) => replica.id);
  if (2 * behind.length < others.length) return success({ type: 'remove', voter: voter.replica, onlyIfInactive });
  return wait(`without voter ${voter.replica.id}, no majority has caught up; stopped or behind: ${behind.join(', ')}`);
}

/** The observers with a node id, except the stopped ones, which the leader lists for five more minutes. */
function observersOf(nodeId: number, observation: QuorumObservation): readonly ReplicaState[] {
  const { observers } = observation.latest;
  return observers.filter((each) => each.replica.id === nodeId && activityOf(each, observation) !== 'stopped');
}

function activityOf({ lastFetchTimestamp }: ReplicaState, observation: QuorumObservation) {
  if (isCurrent(lastFetchTimestamp, observation)) return 'running';
  // A new leader has no fetch time of a voter until that voter has found it.
  const silentSinceMs = lastFetchTimestamp < 0 ? leaderTimeMs(observation.first) : lastFetchTimestamp;
  return leaderTimeMs(observation.latest) - silentSinceMs >= SILENCE_MS ? 'stopped' : 'unknown';
}

function isCaughtUp({ lastCaughtUpTimestamp }: ReplicaState, observation: QuorumObservation): boolean {
  return isCurrent(lastCaughtUpTimestamp, observation);
}

function isCurrent(timestampMs: number, { first, latest }: QuorumObservation): boolean {
  return timestampMs > leaderTimeMs(first) && leaderTimeMs(latest) - timestampMs < SILENCE_MS;
}

/** The leader reports its current time as its own last fetch, so that only its clock is compared. */
function leaderTimeMs(quorum: QuorumState): number {
  return leaderOf(quorum)?.lastFetchTimestamp ?? Infinity;
}

function leaderOf(quorum: QuorumState): ReplicaState | undefined {
  return voterOf(quorum, quorum.leaderId);
}

function voterOf({ voters }: QuorumState, nodeId: number | undefined): ReplicaState | undefined {
  return voters.find(({ replica }) => replica.id === nodeId);
}

function voterIds({ voters }: QuorumState): string {
  return voters.map(({ replica }) => replica.id).join(', ');
}

function describe({ replica, endpoint }: ReplicaState): string {
  return `directory id ${replica.directoryId ?? 'unknown'}${endpoint === undefined ? '' : ` at ${endpointText(endpoint)}`}`;
}

function wait(reason: string): Result<VoterStep> {
  return success({ type: 'wait', reason });
}
