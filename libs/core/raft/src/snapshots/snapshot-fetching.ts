import { invariant, type OffsetAndEpoch } from '@milena/model';
import { handleFetchFailure, followsLeader, pauseFetch } from '../replication/fetch-outcome';
import type { FetchSnapshotRequest, FetchSnapshotResponse } from '../messages';
import type { Destination } from '../request-manager';
import type { OutgoingRequest } from '../raft-effects';
import type { RaftContext } from '../raft-context';
import type { Follower } from '../roles/follower';

/** Starts downloading the snapshot that the leader named in a Fetch response, unless that download is in progress. */
export function beginSnapshotFetch(context: RaftContext, role: Follower, id: OffsetAndEpoch): void {
  const { highWatermark = 0, log } = context;
  invariant(id.offset > highWatermark, "the leader's snapshot must end above the local high watermark", {
    snapshot: id,
    highWatermark,
  });
  const { snapshotFetch } = context;
  if (snapshotFetch !== undefined && isSame(snapshotFetch.id, id)) return;
  log.beginSnapshot(id);
  context.snapshotFetch = { id, leaderId: role.leader.id, epoch: role.epoch, position: 0, size: undefined };
}

/** Builds the request for the next snapshot chunk; undefined if no download from that node is in progress. */
export function nextChunkRequest(context: RaftContext, { nodeId }: Destination): FetchSnapshotRequest | undefined {
  const { snapshotFetch, quorum, settings } = context;
  if (snapshotFetch === undefined || nodeId !== snapshotFetch.leaderId) return undefined;
  return {
    type: 'fetchSnapshot',
    clusterId: context.clusterId,
    replica: context.self,
    epoch: quorum.epoch,
    snapshotId: snapshotFetch.id,
    position: snapshotFetch.position,
    maxBytes: settings.fetchSnapshotMaxBytes,
  };
}

/** Handles a FetchSnapshot response. After the last chunk, requests the installation of the snapshot. */
export function handleFetchSnapshotResponse(
  context: RaftContext,
  sent: OutgoingRequest,
  response: FetchSnapshotResponse,
): void {
  const { role } = context.quorum;
  const { snapshotFetch } = context;
  const { error, position, size, bytes } = response;
  if (role.name !== 'follower' || snapshotFetch === undefined) return handleFetchFailure(context, sent, 'responded');
  if (error === 'SNAPSHOT_NOT_FOUND' || error === 'POSITION_OUT_OF_RANGE') {
    // The leader has deleted the snapshot. The next Fetch returns the id of a newer one.
    dropSnapshotFetch(context);
    followsLeader(context, role);
    return pauseFetch(context, sent);
  }
  if (error !== 'NONE') return handleFetchFailure(context, sent, 'responded');
  const end = position + bytes.length;
  const isSizeUnchanged = snapshotFetch.size === undefined || snapshotFetch.size === size;
  const fits = isSame(snapshotFetch.id, response.snapshotId) && position === snapshotFetch.position && isSizeUnchanged;
  if (!fits || bytes.length === 0 || end > size) {
    dropSnapshotFetch(context);
    return pauseFetch(context, sent);
  }
  context.outbox.succeeded(sent);
  followsLeader(context, role);
  context.log.appendSnapshot(bytes);
  if (end < size) {
    context.snapshotFetch = { ...snapshotFetch, position: end, size };
    return;
  }
  context.snapshotFetch = undefined;
  context.installing = snapshotFetch.id;
  context.effects.installSnapshot(snapshotFetch.id);
}

/** Abandons the snapshot download in progress, if any. */
export function dropSnapshotFetch(context: RaftContext): void {
  if (context.snapshotFetch === undefined) return;
  context.snapshotFetch = undefined;
  context.log.abandonSnapshot();
}

/** Abandons the snapshot download after a role change, unless the epoch and the leader are unchanged. */
export function dropSnapshotOfFormerLeader(context: RaftContext): void {
  const { snapshotFetch, quorum } = context;
  if (snapshotFetch === undefined) return;
  const stays = quorum.epoch === snapshotFetch.epoch && quorum.leaderId === snapshotFetch.leaderId;
  if (!stays) dropSnapshotFetch(context);
}

function isSame(left: OffsetAndEpoch, right: OffsetAndEpoch): boolean {
  return left.offset === right.offset && left.epoch === right.epoch;
}
