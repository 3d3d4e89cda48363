import { NO_OFFSET, NO_TIMESTAMP, timestampMs, type ErrorName, type TimestampMs } from '@milena/model';
import type { DescribeQuorumRequest, DescribeQuorumResponse, ReplicaProgress } from './messages';
import type { RaftContext } from './raft-context';
import type { Leader, Progress } from './roles/leader';

/** How long a replica is reported as ahead of a recovery after its last fetch. It retries several times per second. */
const AHEAD_REPORTED_MS = 10_000;

/**
 * Builds the DescribeQuorum response. A replica that is not the leader returns NOT_LEADER_OR_FOLLOWER with the leader
 * that it knows and empty replica lists.
 */
export function describeQuorum(context: RaftContext): DescribeQuorumResponse {
  const { role } = context.quorum;
  if (role.name !== 'leader') return errorResponse(context, 'NOT_LEADER_OR_FOLLOWER');
  role.forgetObservers(context.nowMs);
  const { latest } = context.history;
  return {
    ...context.responseBase('NONE'),
    type: 'describeQuorum',
    clusterId: context.clusterId,
    ...(role.highWatermark === undefined ? {} : { highWatermark: role.highWatermark }),
    voters: latest.voters.map(({ key, endpoint }) => {
      const progress = role.voter(key);
      return { ...(progress === undefined ? ownProgress(context) : toReplicaProgress(context, progress)), endpoint };
    }),
    observers: observers(context, role),
  };
}

export function handleDescribeQuorumRequest(
  context: RaftContext,
  request: DescribeQuorumRequest,
): DescribeQuorumResponse {
  const { clusterId } = request;
  return clusterId === undefined || clusterId === context.clusterId
    ? describeQuorum(context)
    : errorResponse(context, 'INCONSISTENT_CLUSTER_ID');
}

function errorResponse(context: RaftContext, error: ErrorName): DescribeQuorumResponse {
  const { clusterId } = context;
  return { ...context.responseBase(error), type: 'describeQuorum', clusterId, voters: [], observers: [] };
}

/** Lists the observers, sorted by node id. Includes the leader itself if it was removed from the voter set. */
function observers(context: RaftContext, leader: Leader): readonly ReplicaProgress[] {
  const others = leader.observers.map((progress) => toReplicaProgress(context, progress));
  const own = context.quorum.isVoter ? [] : [ownProgress(context)];
  return [...others, ...own].toSorted((left, right) => left.replica.id - right.replica.id);
}

function ownProgress(context: RaftContext): ReplicaProgress {
  const now = context.clock.wallMs();
  const entry = context.quorum.isVoter ? context.history.latest.voter(context.self.id) : undefined;
  return {
    replica: entry?.key ?? context.self,
    logEndOffset: context.log.endOffset(),
    lastFetchTimestamp: now,
    lastCaughtUpTimestamp: now,
    ...(context.softwareVersion === undefined ? {} : { softwareVersion: context.softwareVersion }),
  };
}

function toReplicaProgress(context: RaftContext, progress: Progress): ReplicaProgress {
  const isAhead = context.nowMs - (progress.aheadOfRecoveryMs ?? -Infinity) < AHEAD_REPORTED_MS;
  return {
    replica: progress.key,
    ...(progress.endpoint === undefined ? {} : { endpoint: progress.endpoint }),
    logEndOffset: progress.logEndOffset ?? NO_OFFSET,
    lastFetchTimestamp: wallTime(context, progress.lastFetchMs),
    lastCaughtUpTimestamp: wallTime(context, progress.lastCaughtUpMs),
    ...(progress.softwareVersion === undefined ? {} : { softwareVersion: progress.softwareVersion }),
    ...(isAhead && { isAheadOfRecovery: true }),
  };
}

function wallTime(context: RaftContext, monotonicMs: number | undefined): TimestampMs {
  if (monotonicMs === undefined) return NO_TIMESTAMP;
  return timestampMs(Math.max(0, Math.floor(context.clock.wallMs() - (context.nowMs - monotonicMs))));
}
