import type { ErrorName, Offset } from '@milena/model';
import type { FetchRequest, ReadIndexRequest, ReadIndexResponse } from '../messages';
import type { RaftContext } from '../raft-context';
import type { Leader, Progress } from '../roles/leader';

/** Maximum number of pending ReadIndex requests. */
const READS_MAX = 1_000;

/**
 * Handles a ReadIndex request, for linearizable reads (Raft dissertation, section 6.4; Raft paper, section 8).
 *
 * The leader records its high watermark, confirms that no later epoch had a leader when the request arrived, and
 * returns the recorded offset. A reader that has applied the log up to it sees everything that any leader had reported
 * as committed before the request.
 *
 * _Why the high watermark suffices._ Once a record of the leader's own epoch is committed, its high watermark covers
 * everything that earlier leaders committed (Raft section 5.4.2, KAFKA-12619). A request that arrives earlier waits for
 * that commit.
 *
 * _Why there was no later leader._ A majority of voters were still in this epoch at some time after the request, and a
 * voter durably leaves this epoch before it votes in a later one. The majority must be of the latest voter set in the
 * leader's log. A later leader may use the previous or the next set, but every majority of those overlaps it.
 *
 * _Which fetches confirm this._ Only fetches of this epoch that were sent after the request; arriving after it is not
 * enough. A voter's fetch may be delayed in the network while that voter is elected in a later epoch and commits
 * records. Counting it would let the old leader return an offset that misses those records. One fetch in flight per
 * replica does not prevent this: a timed-out fetch is retried on another stream, and the original may still arrive.
 *
 * So the protocol relies on neither arrival order nor clocks. Each ReadIndex request gets the next `readRound` of the
 * epoch. Fetch responses carry the latest round, and each Fetch request echoes the highest round received from this
 * epoch's leader. A fetch that echoes round n was therefore sent after request n arrived. Late, duplicated and
 * reordered fetches can only echo lower rounds. An epoch has one leader, which counts from 1 and never leads that epoch
 * again, so a round is never reused. A fetch that gets a diverging epoch or a snapshot id counts too, since its sender
 * is in this epoch.
 *
 * The leader cannot push, so it completes the voters' parked fetches at once while reads are pending. Confirmation
 * takes one round trip to a majority, shared by all requests that arrived before it began. A single voter is a
 * majority.
 */
export function handleReadIndexRequest(context: RaftContext, requestId: number, request: ReadIndexRequest): void {
  const { role } = context.quorum;
  if (request.clusterId !== undefined && request.clusterId !== context.clusterId) {
    return completeRead(context, requestId, 'INCONSISTENT_CLUSTER_ID');
  }
  if (role.name !== 'leader') return completeRead(context, requestId, 'NOT_LEADER_OR_FOLLOWER');
  if (role.reads.size >= READS_MAX) return completeRead(context, requestId, 'THROTTLING_QUOTA_EXCEEDED');
  role.readRound += 1;
  const timeoutMs = Math.min(request.timeoutMs, context.settings.requestTimeoutMs);
  const deadlineMs = context.nowMs + timeoutMs;
  role.reads.set(requestId, { requestId, round: role.readRound, readIndex: role.highWatermark, deadlineMs });
}

/** Records the read round that a fetch echoes, which proves that the fetch was sent after that ReadIndex request. */
export function confirmReads(progress: Progress, { readRound = 0 }: FetchRequest): void {
  progress.readRound = Math.max(progress.readRound, readRound);
}

/** Whether to respond to a voter's fetch at once, so that its next fetch confirms the pending ReadIndex requests. */
export function needsReadConfirmation(
  context: RaftContext,
  leader: Leader,
  { replica, readRound = 0 }: FetchRequest,
): boolean {
  return leader.reads.size > 0 && readRound < leader.readRound && context.history.latest.includes(replica);
}

/** Completes the ReadIndex requests that are confirmed or have timed out. Returns the next deadline. */
export function pollReads(context: RaftContext, leader: Leader): number {
  if (leader.reads.size === 0) return Infinity;
  const confirmed = confirmedRound(context, leader);
  let nextMs = Infinity;
  for (const { requestId, round, readIndex = leader.highWatermark, deadlineMs } of leader.reads.values()) {
    if (round <= confirmed && readIndex !== undefined) {
      leader.reads.delete(requestId);
      completeRead(context, requestId, 'NONE', readIndex);
    } else if (context.nowMs >= deadlineMs) {
      leader.reads.delete(requestId);
      completeRead(context, requestId, 'REQUEST_TIMED_OUT');
    } else nextMs = Math.min(nextMs, deadlineMs);
  }
  return nextMs;
}

/** Returns the highest read round that a majority of voters has echoed. The leader counts only if it is a voter. */
function confirmedRound({ history }: RaftContext, leader: Leader): number {
  const { voters, majority } = history.latest;
  const rounds = voters.map(({ key }) => leader.voter(key)?.readRound ?? Infinity);
  return rounds.toSorted((left, right) => right - left)[majority - 1] ?? 0;
}

/** Fails all pending ReadIndex requests with NOT_LEADER_OR_FOLLOWER when leadership ends. */
export function failPendingReads(context: RaftContext, leader: Leader): void {
  for (const requestId of leader.reads.keys()) completeRead(context, requestId, 'NOT_LEADER_OR_FOLLOWER');
  leader.reads.clear();
}

function completeRead(context: RaftContext, requestId: number, error: ErrorName, readIndex?: Offset): void {
  const response: ReadIndexResponse = { ...context.responseBase(error), type: 'readIndex' };
  context.effects.respond(requestId, readIndex === undefined ? response : { ...response, readIndex });
}
