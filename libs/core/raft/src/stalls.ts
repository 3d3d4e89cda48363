import type { RaftContext } from './raft-context';
import { checkQuorumDeadlineMs } from './replication/leadership';

/** A replica that gets its next input this long after its tick was due has stalled: it was stopped or had no CPU. */
const STALL_MS_MIN = 100;

/**
 * Postpones the fetch timeout or check-quorum if this replica has stalled. The messages of its peers may be unread in
 * its sockets, or the peers may have stalled with it, so their silence proves nothing yet. They get half a fetch
 * timeout from now. Each deadline is postponed once, so that a replica that always runs late still detects a failure.
 */
export function postponeTimeoutsAfterStall(context: RaftContext, tickDueMs: number): void {
  const { nowMs } = context;
  if (nowMs - tickDueMs < STALL_MS_MIN) return;
  const { role } = context.quorum;
  const graceEndMs = nowMs + context.settings.fetchTimeoutMs / 2;
  if (role.name === 'leader' && role.stallGraceEndMs < checkQuorumDeadlineMs(context, role)) {
    role.stallGraceEndMs = graceEndMs;
  }
  if (role.name === 'follower' && !role.isLeaderSuspect && role.stallGraceEndMs < role.fetchDeadlineMs) {
    role.stallGraceEndMs = graceEndMs;
    role.fetchDeadlineMs = Math.max(role.fetchDeadlineMs, graceEndMs);
  }
}
