import type { Endpoint, Uuid } from '@milena/model';
import type { ReplicaProgress } from '@milena/raft';

/** Added to a request's timeout to allow for the network round trip. */
export const GRACE_MS = 2_000;

/** The replication progress of a voter or observer. Offsets and timestamps are -1 if they are unknown. */
export interface ReplicaState extends Pick<ReplicaProgress, 'replica' | 'endpoint' | 'softwareVersion'> {
  readonly logEndOffset: number;
  readonly lastFetchTimestamp: number;
  readonly lastCaughtUpTimestamp: number;
}

/** The state of the quorum as reported by its leader. */
export interface QuorumState {
  readonly clusterId: string;
  readonly leaderId: number;
  readonly epoch: number;
  readonly highWatermark?: number;
  readonly voters: readonly ReplicaState[];
  readonly observers: readonly ReplicaState[];
}

interface Voter {
  readonly id: number;
  readonly directoryId: Uuid;
}

/** The requests of the quorum commands. Each throws a CommandFailure if it fails or the response has an error. */
export interface QuorumAdmin {
  describe(): Promise<QuorumState>;
  /** Resolves when the change is committed. `listenerName` and `endpoint` are the voter's controller listener. */
  addVoter(request: {
    readonly clusterId: Uuid;
    readonly voter: Voter;
    readonly listenerName: string;
    readonly endpoint: Endpoint;
    readonly timeoutMs: number;
  }): Promise<void>;
  /** Resolves when the change is committed. */
  removeVoter(voter: Voter, timeoutMs: number): Promise<void>;
}
