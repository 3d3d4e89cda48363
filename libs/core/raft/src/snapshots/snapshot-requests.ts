import type { ErrorName } from '@milena/model';
import { validateLeaderOnlyRequest } from '../replication/fetch-requests';
import type { FetchSnapshotRequest, FetchSnapshotResponse } from '../messages';
import type { RaftContext } from '../raft-context';
import { recordContact } from '../roles/leader';

const NO_BYTES = new Uint8Array(0);

/**
 * Handles a FetchSnapshot request on the leader (KIP-630). Snapshots are immutable and each request has a position, so
 * the leader has no state per download. The request counts for check-quorum like a Fetch.
 */
export function handleFetchSnapshotRequest(context: RaftContext, request: FetchSnapshotRequest): FetchSnapshotResponse {
  const { log, nowMs, settings } = context;
  const { role } = context.quorum;
  const { snapshotId, position } = request;
  const rejection = validateLeaderOnlyRequest(context, request);
  if (rejection !== undefined || role.name !== 'leader') {
    return reject(context, request, rejection ?? 'NOT_LEADER_OR_FOLLOWER');
  }
  if (request.maxBytes <= 0 || snapshotId.epoch > request.epoch) return reject(context, request, 'INVALID_REQUEST');
  const progress = role.fetcher(request, context.history.latest, nowMs);
  if (progress !== undefined) recordContact(progress, nowMs, settings.fetchTimeoutMs / 2);
  // The bootstrap checkpoint is local to each node and never served; its content is in the log (KIP-853).
  const size = snapshotId.offset === 0 ? undefined : log.snapshotSize(snapshotId);
  if (size === undefined) return reject(context, request, 'SNAPSHOT_NOT_FOUND');
  if (position < 0 || position >= size) return reject(context, request, 'POSITION_OUT_OF_RANGE');
  const maxBytes = Math.min(request.maxBytes, settings.fetchSnapshotMaxBytes);
  const bytes = log.readSnapshot(snapshotId, position, maxBytes);
  return { ...context.responseBase('NONE'), type: 'fetchSnapshot', snapshotId, size, position, bytes };
}

function reject(
  context: RaftContext,
  { snapshotId, position }: FetchSnapshotRequest,
  error: ErrorName,
): FetchSnapshotResponse {
  return { ...context.responseBase(error), type: 'fetchSnapshot', snapshotId, size: 0, position, bytes: NO_BYTES };
}
