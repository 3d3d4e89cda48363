import { invariant, type OffsetAndEpoch } from '@milena/model';
import type { RaftContext } from '../raft-context';

/**
 * Updates the in-memory state after a leader's snapshot has replaced the log. The voter set becomes the snapshot's, and
 * everything before its end offset counts as committed and flushed.
 */
export function snapshotInstalled(context: RaftContext, id: OffsetAndEpoch): void {
  const { log, nowMs } = context;
  const { role } = context.quorum;
  endInstall(context, id);
  invariant(role.name !== 'leader', 'a leader must not install a snapshot', { snapshot: id });
  const ends = { start: log.startOffset(), end: log.endOffset(), lastEpoch: log.lastEpoch() };
  const isInPlace = ends.start === id.offset && ends.end === id.offset && ends.lastEpoch === id.epoch;
  invariant(isInPlace, 'after a snapshot is installed, the log must be empty and start at its end offset', {
    snapshot: id,
    ...ends,
  });
  context.history.restoreFromSnapshot(id, log.snapshotVoters(id));
  context.quorum.isAheadOfRecovery = false;
  context.votersChanged();
  context.durable.restartAt(id.offset);
  context.raiseHighWatermark(id.offset);
  // The follower could not fetch during the installation, so restart the fetch timeout.
  if (role.name === 'follower') role.fetchDeadlineMs = nowMs + context.settings.fetchTimeoutMs;
}

/**
 * Handles a downloaded snapshot that turned out to be corrupt. The replica fetches again after a delay, which gives the
 * leader time to check its own copy.
 */
export function snapshotRejected(context: RaftContext, id: OffsetAndEpoch): void {
  endInstall(context, id);
  context.outbox.pauseFetches(context.nowMs + context.settings.fetchTimeoutMs / 2);
}

function endInstall(context: RaftContext, id: OffsetAndEpoch): void {
  const { installing } = context;
  invariant(
    installing?.offset === id.offset && installing.epoch === id.epoch,
    'the snapshot must be the one whose installation was requested',
    { id },
  );
  context.installing = undefined;
}
