import { ZERO_OFFSET } from '@milena/model';
import type { FetchRequest } from '../messages';
import type { RaftContext } from '../raft-context';
import type { Follower } from '../roles/follower';
import type { Leader } from '../roles/leader';

/**
 * Sends a heartbeat if one is due, and returns the time of the next poll. A heartbeat is the Fetch request of a follower
 * that may not fetch because its flush is in progress (decision 98). It acknowledges nothing and gets no records, but it
 * counts for check-quorum and confirms reads. Without it, stalled disks would end a leadership, although no voter could
 * persist a vote for a successor.
 */
export function pollHeartbeat(context: RaftContext, role: Follower): number {
  const { log, outbox, softwareVersion } = context;
  const { leader, readRound } = role;
  const dueMs = Math.max(role.heartbeatDueMs, outbox.readyAtMs(leader.id, 'fetch'));
  if (dueMs > context.nowMs) return dueMs;
  const request: FetchRequest = {
    type: 'fetch',
    clusterId: context.clusterId,
    replica: context.self,
    epoch: role.epoch,
    // A heartbeat acknowledges nothing.
    fetchOffset: ZERO_OFFSET,
    lastFetchedEpoch: 0,
    maxWaitMs: 0,
    unflushedEnd: { offset: log.endOffset(), epoch: log.lastEpoch() },
    ...(readRound === undefined ? {} : { readRound }),
    ...(softwareVersion === undefined ? {} : { softwareVersion }),
  };
  outbox.send({ nodeId: leader.id, endpoint: leader.endpoint }, request);
  return Infinity;
}

/**
 * Notes the progress of the leader's flushes, and returns whether the leader should resign because its disk has stalled:
 * it has flushed nothing for a fetch timeout, during which other voters that form a majority have fetched and flushed
 * more. Without such a majority no successor could be elected, so the leader stays.
 */
export function checkLeaderDisk(context: RaftContext, leader: Leader): boolean {
  const { durable, history, log, nowMs, settings } = context;
  const isWaiting = durable.offset < log.endOffset();
  if (!isWaiting || leader.flushWait?.flushedOffset !== durable.offset) {
    leader.flushWait = isWaiting ? { flushedOffset: durable.offset, sinceMs: nowMs } : undefined;
    return false;
  }
  const { sinceMs } = leader.flushWait;
  const { fetchTimeoutMs } = settings;
  if (nowMs - sinceMs < fetchTimeoutMs) return false;
  const successors = history.latest.voters.filter(({ key }) => {
    const progress = leader.voter(key);
    if (progress?.lastFetchMs === undefined || nowMs - progress.lastFetchMs >= fetchTimeoutMs) return false;
    // Disks that stalled together recover at slightly different times, which is no reason for an election.
    const workedMs = progress.lastFetchMs - Math.max(sinceMs, progress.fetchingSinceMs);
    return workedMs >= fetchTimeoutMs && (progress.logEndOffset ?? ZERO_OFFSET) > durable.offset;
  });
  return successors.length >= history.latest.majority;
}
