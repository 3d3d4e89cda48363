import {
  compareLogEnds,
  failure,
  invariant,
  NO_OFFSET,
  offset,
  success,
  type Offset,
  type Result,
} from '@milena/model';
import { completeDelayedFetches } from './fetch-requests';
import { DYNAMIC_VOTERS, SUPPORTED_KRAFT_VERSIONS } from '../voters/kraft-versions';
import type { BeginQuorumEpochRequest } from '../messages';
import type { OutgoingRequest } from '../raft-effects';
import type { ControlRecord } from '../raft-batches';
import type { RaftContext } from '../raft-context';
import { pollReads } from './read-index';
import type { ReplicaKey } from '../voters/replica-key';
import type { Leader } from '../roles/leader';
import { checkLeaderDisk } from './stalled-disks';
import { isLeaderRemoved, pollVoterChange } from '../voters/voter-changes';
import { sameVoter, type Voter, type VoterSet } from '../voters/voter-set';

/** The offsets of an appended batch. The batch is committed when the high watermark passes `lastOffset`. */
export interface Appended {
  readonly baseOffset: Offset;
  readonly lastOffset: Offset;
}

/**
 * Becomes the leader and appends the epoch's first batch: a LeaderChange record, followed by the voter set if only the
 * bootstrap checkpoint has it so far, or if this replica's entry in it is out of date.
 */
export function becomeLeader(context: RaftContext, grantingVoterIds: readonly number[]): void {
  const { quorum, log, history, nowMs } = context;
  const leader = quorum.becomeLeader(log.endOffset(), nowMs);
  const records: ControlRecord[] = [
    { type: 'leaderChange', leaderId: context.self.id, voterIds: history.latest.ids, grantingVoterIds },
  ];
  const voters = votersToWrite(context);
  if (voters !== undefined) {
    records.push({ type: 'kraftVersion', version: DYNAMIC_VOTERS }, { type: 'voters', voters });
    history.append(offset(leader.epochStartOffset + records.length - 1), voters);
  }
  log.append(context.batches.encodeControl({ baseOffset: leader.epochStartOffset, epoch: leader.epoch, records }));
  context.scheduleFlush();
}

/**
 * Returns the voter set that a new leader must write, if any: the bootstrap voters if the log has none yet, or the
 * current set with the leader's own entry updated.
 */
function votersToWrite({ history, writesVoters, self, endpoint }: RaftContext): VoterSet | undefined {
  const { latest, isWritten } = history;
  if (!isWritten && !writesVoters) return undefined;
  const own = latest.voter(self.id);
  if (own === undefined || endpoint === undefined || !latest.includes(self)) return isWritten ? undefined : latest;
  const entry: Voter = { key: own.key, endpoint, kraftVersions: SUPPORTED_KRAFT_VERSIONS };
  if (sameVoter(own, entry)) return isWritten ? undefined : latest;
  return latest.with(entry);
}

/** Appends a batch of metadata records, if this replica is the leader of `epoch`. */
export function appendAsLeader(
  context: RaftContext,
  epoch: number,
  encode: (baseOffset: Offset) => Uint8Array,
): Result<Appended> {
  const { log, settings } = context;
  const { role } = context.quorum;
  if (role.name !== 'leader' || role.epoch !== epoch) {
    return failure('NOT_CONTROLLER', `this node is not the leader of the metadata log in epoch ${epoch}`);
  }
  const baseOffset = log.endOffset();
  if (baseOffset - (role.highWatermark ?? role.epochStartOffset) >= settings.uncommittedRecordsMax) {
    return failure(
      'THROTTLING_QUOTA_EXCEEDED',
      'the metadata log has too many uncommitted records; retry when a majority of voters has caught up',
    );
  }
  log.append(encode(baseOffset));
  const lastOffset = offset(log.endOffset() - 1);
  invariant(lastOffset >= baseOffset, 'an appended batch must contain at least one record', { baseOffset });
  context.scheduleFlush();
  completeDelayedFetches(context, role);
  return success({ baseOffset, lastOffset });
}

/** Resigns leadership, with the other voters as preferred successors, most up to date first. */
export function resign(context: RaftContext, leader: Leader): void {
  context.quorum.becomeResigned(successors(context, leader), context.nowMs);
}

function successors(context: RaftContext, leader: Leader): readonly ReplicaKey[] {
  const voters = context.history.latest.voters.filter((voter) => voter.key.id !== context.self.id);
  const end = (key: ReplicaKey) => ({ offset: leader.voter(key)?.logEndOffset ?? NO_OFFSET, epoch: 0 });
  return voters.map((voter) => voter.key).toSorted((left, right) => compareLogEnds(end(right), end(left)));
}

/**
 * Polls a leader: check-quorum, its disk, voter changes, reads, parked fetches and BeginQuorumEpoch. Returns the time of
 * the next poll.
 */
export function pollLeader(context: RaftContext, leader: Leader): number {
  const { nowMs } = context;
  if (nowMs >= checkQuorumDeadlineMs(context, leader)) {
    resign(context, leader);
    return nowMs;
  }
  if (checkLeaderDisk(context, leader)) {
    context.stalledDiskResignations += 1;
    resign(context, leader);
    return nowMs;
  }
  const changeMs = pollVoterChange(context, leader);
  if (isLeaderRemoved(context, leader)) {
    resign(context, leader);
    return nowMs;
  }
  const readsMs = pollReads(context, leader);
  completeDelayedFetches(context, leader);
  let nextMs = Math.min(
    checkQuorumDeadlineMs(context, leader),
    changeMs,
    readsMs,
    sendBeginQuorumEpochRequests(context, leader),
  );
  for (const { deadlineMs } of leader.parked.values()) nextMs = Math.min(nextMs, deadlineMs);
  return nextMs;
}

/**
 * Returns the check-quorum deadline: the leader resigns unless a majority has fetched by then (KAFKA-15489). Infinity
 * for the only voter.
 */
export function checkQuorumDeadlineMs(context: RaftContext, leader: Leader): number {
  const voters = context.history.latest;
  const contacts = voters.voters
    .map(({ key }) => {
      const progress = leader.voter(key);
      return progress === undefined ? Infinity : (progress.lastContactMs ?? leader.sinceMs);
    })
    .sort((left, right) => right - left);
  const deadlineMs = (contacts[voters.majority - 1] ?? Infinity) + 1.5 * context.settings.fetchTimeoutMs;
  return Math.max(deadlineMs, leader.stallGraceEndMs);
}

/** Sends BeginQuorumEpoch to voters that are not fetching (KAFKA-16926). Returns the time of the next poll. */
function sendBeginQuorumEpochRequests(context: RaftContext, leader: Leader): number {
  const leaderEndpoint = context.ownEndpoint;
  let nextMs = Infinity;
  if (leaderEndpoint === undefined) return nextMs;
  for (const { key, endpoint } of context.history.latest.voters) {
    const progress = leader.voter(key);
    if (progress === undefined) continue;
    const dueMs = Math.max(progress.beginEpochAtMs, context.outbox.readyAtMs(key.id, 'beginQuorumEpoch'));
    if (dueMs > context.nowMs) {
      nextMs = Math.min(nextMs, dueMs);
      continue;
    }
    const request: BeginQuorumEpochRequest = {
      type: 'beginQuorumEpoch',
      clusterId: context.clusterId,
      voter: key,
      leaderId: context.self.id,
      epoch: leader.epoch,
      leaderEndpoint,
    };
    progress.beginEpochAtMs = context.nowMs + context.settings.fetchTimeoutMs / 2;
    context.outbox.send({ nodeId: key.id, endpoint }, request);
  }
  return nextMs;
}

/** Handles a failed BeginQuorumEpoch request. It is retried with a backoff that grows to the regular interval. */
export function handleBeginQuorumEpochFailure(context: RaftContext, sent: OutgoingRequest): void {
  const { role } = context.quorum;
  const voter = context.history.latest.voter(sent.nodeId);
  if (role.name !== 'leader' || voter === undefined) return;
  context.outbox.failed(sent, context.nowMs, context.settings.fetchTimeoutMs / 2);
  const progress = role.voter(voter.key);
  if (progress !== undefined) progress.beginEpochAtMs = context.nowMs;
}
