import { endpointText, invariant, minOffset, NO_NODE, type Offset } from '@milena/model';
import { MalformedInput } from '@milena/bytes';
import { endOffsetForEpoch } from './epoch-ends';
import { handleFetchFailure, followsLeader, pauseFetch } from './fetch-outcome';
import type { DivergingEpoch, FetchRequest, FetchResponse, FetchSnapshotRequest } from '../messages';
import type { Destination } from '../request-manager';
import type { OutgoingRequest } from '../raft-effects';
import type { RaftBatch } from '../raft-batches';
import type { RaftContext } from '../raft-context';
import type { RaftLog } from '../raft-log';
import type { Role } from '../role';
import type { Follower } from '../roles/follower';
import type { Prospective } from '../roles/prospective';
import { pollHeartbeat } from './stalled-disks';
import { beginSnapshotFetch, dropSnapshotFetch, nextChunkRequest } from '../snapshots/snapshot-fetching';

/** Sends the next Fetch or FetchSnapshot request if one is due. Returns the time of the next poll. */
export function pollFetch(context: RaftContext): number {
  const { quorum, log, durable, outbox } = context;
  if (context.installing !== undefined) return Infinity;
  const isFlushed = durable.offset >= log.endOffset();
  // A voter's fetch offset acknowledges that all earlier records are flushed.
  if (durable.isTruncating || (context.mayVote && !isFlushed))
    return quorum.role.name === 'follower' && quorum.isVoter ? pollHeartbeat(context, quorum.role) : Infinity;
  const readyAtMs = outbox.readyAtMs(NO_NODE, 'fetch');
  if (readyAtMs > context.nowMs) return readyAtMs;
  const destination = chooseDestination(context);
  if (destination === undefined) return Infinity;
  const { highWatermark, softwareVersion, endpoint } = context;
  const piece = nextChunkRequest(context, destination);
  const request: FetchRequest | FetchSnapshotRequest = piece ?? {
    type: 'fetch',
    clusterId: context.clusterId,
    replica: context.self,
    epoch: quorum.epoch,
    fetchOffset: log.endOffset(),
    lastFetchedEpoch: log.lastEpoch(),
    maxWaitMs: context.settings.fetchMaxWaitMs,
    ...(highWatermark === undefined ? {} : { highWatermark }),
    ...readRoundOf(quorum.role),
    ...(softwareVersion === undefined ? {} : { softwareVersion }),
    ...(endpoint === undefined || quorum.isVoter ? {} : { endpoint }),
  };
  outbox.send(destination, request);
  return Infinity;
}

function readRoundOf(role: Role): { readonly readRound?: number } {
  return role.name === 'follower' && role.readRound !== undefined ? { readRound: role.readRound } : {};
}

/**
 * Fetches from the bootstrap servers to discover the leader once a pre-vote has lasted half an election timeout: the
 * voter endpoints in the local log may be stale. Returns the time of the next poll.
 */
export function fetchFromBootstrapServers(context: RaftContext, { sinceMs }: Prospective): number {
  const { bootstrapServers, nowMs, settings } = context;
  const dueMs = sinceMs + settings.electionTimeoutMs / 2;
  if (bootstrapServers.length === 0 || nowMs < dueMs) return bootstrapServers.length === 0 ? Infinity : dueMs;
  return pollFetch(context);
}

/**
 * Chooses where to fetch from: the leader or, if it is unknown or did not respond, another voter or bootstrap server at
 * random (KAFKA-19354). A voter without a leader uses only the bootstrap servers, since its Vote requests reach the voters.
 */
function chooseDestination(context: RaftContext): Destination | undefined {
  const { role, isVoter } = context.quorum;
  if (role.name === 'follower' && !role.triesOtherNodes)
    return { nodeId: role.leader.id, endpoint: role.leader.endpoint };
  const voters = role.name !== 'follower' && isVoter ? [] : context.history.latest.voters;
  const others: Destination[] = voters
    .filter(({ key }) => key.id !== context.self.id)
    .map(({ key, endpoint }) => ({ nodeId: key.id, endpoint }));
  for (const endpoint of context.bootstrapServers) others.push({ nodeId: NO_NODE, endpoint });
  // A leader that hangs would cost another request timeout, and enough of those outlast a broker's session.
  const leader = role.name === 'follower' ? endpointText(role.leader.endpoint) : undefined;
  const besidesLeader = others.filter(({ endpoint }) => endpointText(endpoint) !== leader);
  const candidates = besidesLeader.length > 0 ? besidesLeader : others;
  return candidates.length === 0 ? undefined : candidates[context.random.below(candidates.length)];
}

/** Handles the response to a Fetch request sent in the current role, and therefore in the current epoch. */
export function handleFetchResponse(context: RaftContext, sent: OutgoingRequest, response: FetchResponse): void {
  const { role } = context.quorum;
  if (role.name !== 'follower' || response.error !== 'NONE') {
    handleFetchFailure(context, sent, 'responded');
    return;
  }
  if (response.readRound !== undefined) role.readRound = Math.max(role.readRound ?? 0, response.readRound);
  if (sent.request.type === 'fetch' && sent.request.unflushedEnd !== undefined) {
    context.outbox.succeeded(sent);
    followsLeader(context, role);
    return;
  }
  if (response.snapshotId !== undefined) {
    beginSnapshotFetch(context, role, response.snapshotId);
    context.outbox.succeeded(sent);
    followsLeader(context, role);
    return;
  }
  // The leader no longer requires a snapshot, so abandon any download in progress.
  dropSnapshotFetch(context);
  if (response.divergingEpoch !== undefined) truncate(context, response.divergingEpoch);
  else if (!appendFetched(context, role, response.records)) {
    pauseFetch(context, sent);
    return;
  }
  context.outbox.succeeded(sent);
  followsLeader(context, role);
  // While the logs diverge, the leader's high watermark does not apply to the local log.
  if (response.highWatermark !== undefined && response.divergingEpoch === undefined) {
    context.raiseHighWatermark(minOffset(response.highWatermark, context.log.endOffset()));
  }
}

/**
 * Returns the offset at which `log` diverges from the leader's (KIP-595). If it lacks the diverging epoch, that is the end
 * of the next lower epoch, and the next fetch continues the search.
 */
export function truncationOffset(log: RaftLog, diverging: DivergingEpoch): Offset {
  const own = endOffsetForEpoch(log, diverging.epoch);
  const hasEpoch = diverging.epoch > 0 && own.epoch === diverging.epoch;
  const limit = diverging.epoch === 0 ? log.endOffset() : own.offset;
  return hasEpoch || diverging.epoch === 0 ? minOffset(limit, diverging.endOffset) : limit;
}

function truncate(context: RaftContext, diverging: DivergingEpoch): void {
  const { log } = context;
  const target = truncationOffset(log, diverging);
  invariant(target >= (context.highWatermark ?? 0), 'the truncation offset must not be below the high watermark', {
    target,
    highWatermark: context.highWatermark,
  });
  // If the leader diverges from records that are only in a local snapshot, the leader has lost committed records.
  invariant(target < log.endOffset(), 'the truncation offset of a diverging log must be below its log end offset', {
    target,
    diverging,
  });
  log.truncateTo(target);
  context.durable.truncatedTo(target);
  if (context.history.truncateTo(target)) context.votersChanged();
  context.scheduleFlush();
}

/**
 * Appends the fetched batches up to the first that is corrupt or out of order. Returns false if there was such a batch.
 */
function appendFetched(context: RaftContext, role: Follower, records: Uint8Array): boolean {
  if (records.length === 0) return true;
  const sound: RaftBatch[] = [];
  let expected = context.log.endOffset();
  let lastEpoch = context.log.lastEpoch();
  let isSound = true;
  try {
    for (const batch of context.batches.read(records)) {
      const isInOrder = batch.baseOffset === expected && batch.epoch >= lastEpoch && batch.epoch <= role.epoch;
      isSound = isInOrder && batch.isIntact();
      if (!isSound) break;
      batch.controlRecords();
      sound.push(batch);
      expected = (batch.lastOffset + 1) as Offset;
      lastEpoch = batch.epoch;
    }
  } catch (error) {
    if (!(error instanceof MalformedInput)) throw error;
    isSound = false;
  }
  if (sound.length === 0) return isSound;
  const size = sound.reduce((sum, batch) => sum + batch.bytes.length, 0);
  context.log.append(records.subarray(0, size));
  const isOtherSet = sound.map((batch) => rememberVoters(context, batch)).includes(true);
  if (isOtherSet) context.votersChanged();
  if (context.mayVote) context.scheduleFlush();
  return isSound;
}

/** Adds the batch's voter sets to the history; a set takes effect when appended. Returns whether the batch had any. */
export function rememberVoters(context: RaftContext, batch: RaftBatch): boolean {
  let holdsVoters = false;
  for (const { offset, record } of batch.controlRecords()) {
    if (record.type !== 'voters') continue;
    context.history.append(offset, record.voters);
    holdsVoters = true;
  }
  return holdsVoters;
}
