import type { Endpoint, Uuid } from '@milena/model';
import type { Clock, Random } from '@milena/platform';
import type { QuorumState } from './quorum-state';
import type { RaftBatches } from './raft-batches';
import type { RaftLog } from './raft-log';
import type { ReplicaKey } from './voters/replica-key';
import type { VoterSet } from './voters/voter-set';

/** Raft timeouts and limits. Settings that exist in Kafka as `controller.quorum.*` have Kafka's names and defaults. */
export interface RaftSettings {
  /** Minimum election timeout T. Each actual timeout is uniform in [T, 2T). */
  readonly electionTimeoutMs: number;
  /** How long a follower may go without a successful fetch before it looks for a new leader. */
  readonly fetchTimeoutMs: number;
  /** Maximum delay before a voter starts an election after receiving EndQuorumEpoch. */
  readonly electionBackoffMaxMs: number;
  /** How long the driver waits for a response. */
  readonly requestTimeoutMs: number;
  /** Initial backoff before a failed request is retried. */
  readonly retryBackoffMs: number;
  /** Maximum time that the leader delays a Fetch response while it has no new records. */
  readonly fetchMaxWaitMs: number;
  /** Maximum size of the records in a Fetch response. The first batch is returned even if it is larger. */
  readonly fetchMaxBytes: number;
  /** Maximum size of one snapshot chunk (`controller.quorum.fetch.snapshot.max.bytes`). */
  readonly fetchSnapshotMaxBytes: number;
  /** Number of uncommitted records at which the leader rejects further appends. */
  readonly uncommittedRecordsMax: number;
  /** Range of the delay before the first election of a voter that starts without a live leader. */
  readonly startJitterMs: { readonly min: number; readonly max: number };
  /** Range of the backoff between eager election attempts, before the allowance for disk latency is added. */
  readonly retryJitterMs: { readonly min: number; readonly max: number };
  /**
   * How long no requests other than fetches are sent to a leader that disconnected or resigned. Elections start without
   * it meanwhile.
   */
  readonly suspectRestMs: number;
  /**
   * Number of eager election attempts (with short backoffs) after startup or a suspected leader failure, before the
   * normal timeouts apply again.
   */
  readonly eagerAttempts: number;
}

/** The default Raft settings: Kafka's values where Kafka has the setting. */
export const DEFAULT_RAFT_SETTINGS: RaftSettings = {
  electionTimeoutMs: 1000,
  fetchTimeoutMs: 2000,
  electionBackoffMaxMs: 1000,
  requestTimeoutMs: 2000,
  retryBackoffMs: 20,
  fetchMaxWaitMs: 500,
  fetchMaxBytes: 1024 * 1024,
  fetchSnapshotMaxBytes: 1024 * 1024,
  uncommittedRecordsMax: 100_000,
  startJitterMs: { min: 10, max: 50 },
  retryJitterMs: { min: 10, max: 30 },
  suspectRestMs: 100,
  eagerAttempts: 8,
};

/** The voter set that applies until the log or a snapshot contains one. */
export interface BootstrapVoters {
  readonly voters: VoterSet;
  /**
   * `static`: from configuration, never written to the log (kraft.version 0). `checkpoint`: from the bootstrap
   * checkpoint 0-0; the first leader writes them to the log.
   */
  readonly source: 'static' | 'checkpoint';
}

export interface RaftOptions {
  readonly clusterId: Uuid;
  /** The key of this replica. It is a voter exactly while the latest voter set contains this key. */
  readonly self: ReplicaKey;
  /** This node's endpoint for Raft RPCs. A replica without one can only be an observer. */
  readonly endpoint?: Endpoint;
  readonly bootstrap: BootstrapVoters;
  /** Endpoints that are queried, besides the voters, to discover the leader (`controller.quorum.bootstrap.servers`). */
  readonly bootstrapServers?: readonly Endpoint[];
  /**
   * Whether this replica adds itself to the voter set (`controller.quorum.auto.join.enable`, KIP-853). Requires an
   * endpoint and a directory id. After a disk replacement it first removes its entry with the old directory id.
   */
  readonly autoJoin?: boolean;
  /** Milena version that this replica reports to the leader, for DescribeQuorum. */
  readonly softwareVersion?: string;
  readonly log: RaftLog;
  readonly batches: RaftBatches;
  /** The content of the quorum-state file at startup. */
  readonly restored: QuorumState;
  readonly clock: Clock;
  readonly random: Random;
  readonly settings?: Partial<RaftSettings>;
}
