import { unreachable, type ErrorName, type Offset } from '@milena/model';
import { decideFetch } from './fetch-decision';
import { majorityOffset } from './majority-offset';
import type { FetchRequest, FetchResponse, RaftRequest } from '../messages';
import type { RaftContext } from '../raft-context';
import { AHEAD_OF_RECOVERY, isAheadOfRecovery } from '../recovery';
import { confirmReads, needsReadConfirmation } from './read-index';
import { recordContact, recordFetch, REPLICAS_MAX, type Leader } from '../roles/leader';

const NO_RECORDS = new Uint8Array(0);

/**
 * Handles a Fetch request on the leader. Responds at once, or parks the request until there is new data (kraft.md 3.6).
 */
export function handleFetchRequest(context: RaftContext, requestId: number, request: FetchRequest): void {
  const { role } = context.quorum;
  const rejected = validateFetchRequest(context, request);
  if (rejected === AHEAD_OF_RECOVERY && role.name === 'leader') {
    const ahead = role.fetcher(request, context.history.latest, context.nowMs);
    if (ahead !== undefined) ahead.aheadOfRecoveryMs = context.nowMs;
  }
  if (rejected !== undefined || role.name !== 'leader') {
    context.effects.respond(requestId, emptyResponse(context, rejected ?? 'NOT_LEADER_OR_FOLLOWER'));
    return;
  }
  const progress = role.fetcher(request, context.history.latest, context.nowMs);
  if (progress !== undefined) {
    recordContact(progress, context.nowMs, context.settings.fetchTimeoutMs / 2);
    confirmReads(progress, request);
    progress.softwareVersion = request.softwareVersion;
    progress.endpoint = progress.isObserverOnly ? undefined : request.endpoint;
    progress.aheadOfRecoveryMs = undefined;
  }
  if (request.unflushedEnd !== undefined) {
    context.effects.respond(requestId, emptyResponse(context, 'NONE'));
    return;
  }
  if (decideFetch(context.log, request).type !== 'records') {
    // The replica's log no longer has what it acknowledged in this epoch, if anything: it may have lost its disk.
    if (progress !== undefined) progress.logEndOffset = undefined;
    context.effects.respond(requestId, response(context, request));
    return;
  }
  if (progress !== undefined) {
    if (context.nowMs - (progress.lastFetchMs ?? -Infinity) >= context.settings.fetchTimeoutMs)
      progress.fetchingSinceMs = context.nowMs;
    recordFetch(progress, request.fetchOffset, context.log.endOffset(), context.nowMs);
    maybeAdvanceHighWatermark(context, role);
  }
  const waitMs = Math.min(request.maxWaitMs, context.settings.fetchMaxWaitMs);
  if (waitMs <= 0 || canCompleteFetch(context, role, request) || role.parked.size >= REPLICAS_MAX) {
    context.effects.respond(requestId, response(context, request));
    return;
  }
  role.parked.set(requestId, { requestId, request, deadlineMs: context.nowMs + waitMs });
}

/**
 * Validates a Fetch or FetchSnapshot request, which only the leader of its epoch may serve. Returns the error, if any.
 */
export function validateLeaderOnlyRequest(
  context: RaftContext,
  request: Extract<RaftRequest, { readonly type: 'fetch' | 'fetchSnapshot' }>,
): ErrorName | undefined {
  if (request.clusterId !== context.clusterId) return 'INCONSISTENT_CLUSTER_ID';
  if (request.isObserverOnly === true && context.history.latest.includes(request.replica))
    return 'CLUSTER_AUTHORIZATION_FAILED';
  if (request.type === 'fetch') {
    const end = request.unflushedEnd ?? { offset: request.fetchOffset, epoch: request.lastFetchedEpoch };
    if (isAheadOfRecovery(context.log.recoveries(), end)) return AHEAD_OF_RECOVERY;
  }
  const { epoch, role } = context.quorum;
  if (request.epoch < epoch) return 'FENCED_LEADER_EPOCH';
  if (request.epoch > epoch) return 'UNKNOWN_LEADER_EPOCH';
  if (role.name !== 'leader') return 'NOT_LEADER_OR_FOLLOWER';
  return request.replica.id === context.self.id ? 'INVALID_REQUEST' : undefined;
}

function validateFetchRequest(context: RaftContext, request: FetchRequest): ErrorName | undefined {
  const { role } = context.quorum;
  const { fetchOffset, lastFetchedEpoch, epoch, readRound = 0 } = request;
  const isPossible = fetchOffset >= 0 && lastFetchedEpoch >= 0 && lastFetchedEpoch <= epoch;
  // Reject a read round that the leader has not issued yet: it would confirm a future ReadIndex request.
  const isRepeated = role.name !== 'leader' || (readRound >= 0 && readRound <= role.readRound);
  return validateLeaderOnlyRequest(context, request) ?? (isPossible && isRepeated ? undefined : 'INVALID_REQUEST');
}

function canCompleteFetch(context: RaftContext, leader: Leader, request: FetchRequest): boolean {
  if (context.log.endOffset() > request.fetchOffset || needsReadConfirmation(context, leader, request)) return true;
  return leader.highWatermark !== undefined && leader.highWatermark > (request.highWatermark ?? -1);
}

/** Builds the Fetch response. It includes uncommitted records, because replicating them is what commits them. */
function response(context: RaftContext, request: FetchRequest): FetchResponse {
  const { log, settings } = context;
  const { fetchOffset } = request;
  const empty = emptyResponse(context, 'NONE');
  const decision = decideFetch(log, request);
  switch (decision.type) {
    case 'records':
      return fetchOffset >= log.endOffset()
        ? empty
        : { ...empty, records: log.read(fetchOffset, settings.fetchMaxBytes) };
    case 'diverging':
      return { ...empty, divergingEpoch: decision.divergingEpoch };
    case 'snapshot':
      return { ...empty, snapshotId: decision.snapshotId };
    case 'nothing':
      return emptyResponse(context, 'OFFSET_OUT_OF_RANGE');
    default:
      return unreachable(decision);
  }
}

function emptyResponse(context: RaftContext, error: ErrorName): FetchResponse {
  const { role } = context.quorum;
  const logStartOffset = context.log.startOffset();
  const base: FetchResponse = { ...context.responseBase(error), type: 'fetch', logStartOffset, records: NO_RECORDS };
  if (role.name !== 'leader') return base;
  const { highWatermark, readRound } = role;
  return {
    ...base,
    ...(highWatermark === undefined ? {} : { highWatermark }),
    ...(readRound === 0 ? {} : { readRound }),
  };
}

/** Completes the parked fetches that have new data or whose wait has expired. */
export function completeDelayedFetches(context: RaftContext, leader: Leader): void {
  for (const { requestId, request, deadlineMs } of leader.parked.values()) {
    if (!canCompleteFetch(context, leader, request) && context.nowMs < deadlineMs) continue;
    leader.parked.delete(requestId);
    context.effects.respond(requestId, response(context, request));
  }
}

/**
 * Fails all parked fetches with NOT_LEADER_OR_FOLLOWER when leadership ends, so that replicas look for the new leader.
 */
export function failDelayedFetches(context: RaftContext, leader: Leader): void {
  for (const { requestId } of leader.parked.values()) {
    context.effects.respond(requestId, emptyResponse(context, 'NOT_LEADER_OR_FOLLOWER'));
  }
  leader.parked.clear();
}

/**
 * Advances the high watermark to the offset that a majority has flushed, but only past a record of the leader's own
 * epoch: until then another leader may overwrite older records even on a majority (Raft section 5.4.2, KAFKA-12619).
 * The leader's own log counts only up to its flushed offset.
 */
export function maybeAdvanceHighWatermark(context: RaftContext, leader: Leader): void {
  const ownEnd = context.durable.offset;
  const ends = context.history.latest.voters.map(({ key }): Offset | undefined => {
    const progress = leader.voter(key);
    return progress === undefined ? ownEnd : progress.logEndOffset;
  });
  const committed = majorityOffset(ends);
  if (committed === undefined) return;
  if (committed <= leader.epochStartOffset) return;
  if (leader.highWatermark !== undefined && committed <= leader.highWatermark) return;
  leader.highWatermark = committed;
  context.raiseHighWatermark(committed);
  completeDelayedFetches(context, leader);
}
