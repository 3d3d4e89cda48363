import type { Leadership } from '@milena/raft';

/** Whether an election is in progress from this node's view: it is neither the leader nor a follower. */
export function isElectionInProgress({ role }: Leadership): boolean {
  return role !== 'leader' && role !== 'follower';
}
