import { unreachable } from '@milena/model';
import { pollCandidate, pollProspective } from './elections/election';
import { pollFetch } from './replication/fetching';
import { pollFollower } from './replication/following';
import { pollLeader } from './replication/leadership';
import type { RaftContext } from './raft-context';
import { pollResigned } from './elections/resigning';
import type { Role } from './role';
import type { Unattached } from './roles/unattached';

/** Limit on role transitions in one poll; higher than the longest path through the transition table. */
const CHANGES_MAX = 8;

/** Polls the current role, and each role that it transitions to. Returns the time of the next poll, or Infinity. */
export function pollRole(context: RaftContext): number {
  for (let change = 0; change < CHANGES_MAX; change++) {
    const { role } = context.quorum;
    const nextMs = poll(context, role);
    if (context.quorum.role === role) return nextMs;
  }
  return context.nowMs;
}

function poll(context: RaftContext, role: Role): number {
  switch (role.name) {
    case 'unattached':
      return pollUnattached(context, role);
    case 'prospective':
      return pollProspective(context, role);
    case 'candidate':
      return pollCandidate(context, role);
    case 'leader':
      return pollLeader(context, role);
    case 'follower':
      return pollFollower(context, role);
    case 'resigned':
      return pollResigned(context, role);
    default:
      return unreachable(role);
  }
}

/** Polls an unattached replica: a voter waits for its election timeout; an observer fetches to discover the leader. */
function pollUnattached(context: RaftContext, role: Unattached): number {
  if (context.installing !== undefined) return Infinity;
  // A removed voter keeps looking for the leader, because the voters that it knows may be gone.
  const fetchMs = context.quorum.isVoter ? Infinity : pollFetch(context);
  if (!context.quorum.canBecomeCandidate) return fetchMs;
  if (context.nowMs < role.electionDeadlineMs) return Math.min(fetchMs, role.electionDeadlineMs);
  context.quorum.becomeProspective(context.nowMs);
  return context.nowMs;
}
