import type { Endpoint } from '@milena/model';

/** A follower that waits for its disk sends this many heartbeats per fetch timeout. */
const HEARTBEATS_PER_FETCH_TIMEOUT = 20;

/** Returns how long after the leader's last response a follower that waits for its disk sends a heartbeat. */
export function heartbeatIntervalMs(fetchTimeoutMs: number): number {
  return fetchTimeoutMs / HEARTBEATS_PER_FETCH_TIMEOUT;
}

/** A leader whose id and endpoint are both known. */
export interface KnownLeader {
  readonly id: number;
  readonly endpoint: Endpoint;
}

/** The role of a voter or observer that fetches from the leader of its epoch. */
export interface Follower {
  readonly name: 'follower';
  readonly epoch: number;
  readonly leader: KnownLeader;
  /** When the fetch timeout expires. Reset by every successful fetch. */
  fetchDeadlineMs: number;
  /** When this follower sends a heartbeat if it is still waiting for its disk (stalled-disks.ts). */
  heartbeatDueMs: number;
  /** The end of the time that the leader got to respond after this replica's last stall (stalls.ts). */
  stallGraceEndMs: number;
  /** Whether a fetch from this leader has succeeded in this epoch. If so, the follower rejects pre-votes. */
  hasFetched: boolean;
  /** The highest read round received from this leader (read-index.ts). */
  readRound: number | undefined;
  /** Whether the leader is suspected to have failed or resigned. If so, pre-votes are granted again (decision 11). */
  isLeaderSuspect: boolean;
  /** When this voter starts a pre-vote because it suspects the leader; undefined if no eager attempt is scheduled. */
  suspicionDeadlineMs: number | undefined;
  /** Whether the next fetch goes to another node, to learn whether there is a newer leader. */
  triesOtherNodes: boolean;
  /** Whether this static voter has reported its directory id to the leader with UpdateVoter. */
  isAnnounced: boolean;
  /** When this replica may next send a request to add, update or remove its own entry in the voter set. */
  ownVoterDueMs: number;
}
