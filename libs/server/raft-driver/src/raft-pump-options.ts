import type { DiskQueue } from '@milena/disk-queue';
import type { PartitionLog } from '@milena/log-store';
import type { Endpoint } from '@milena/model';
import type { BootstrapVoters, FetchResponse, QuorumState } from '@milena/raft';
import type { CommittedMark } from './log/committed-mark';
import type { RaftDriverOptions } from './raft-driver-options';
import type { RaftService } from './peers/raft-service';
import type { SnapshotStore } from './snapshots/snapshot-store';

export interface RaftPumpOptions {
  readonly driver: RaftDriverOptions;
  readonly queue: DiskQueue;
  readonly log: PartitionLog;
  readonly snapshots: SnapshotStore;
  /**
   * The committed mark, below which a voter must not lose records. An observer has one only with
   * `persistsCommittedOffset`.
   */
  readonly mark: CommittedMark | undefined;
  /** Whether unreadable records can be fetched again from the quorum. */
  readonly mayFetchAgain: boolean;
  readonly restored: QuorumState;
  readonly bootstrap: BootstrapVoters;
  readonly service: RaftService | undefined;
  /** Makes the quorum state durable, in the file format for `kraftVersion`. */
  persist(state: QuorumState, kraftVersion: number): Promise<void>;
  /** Called for each Fetch response, after the state machine has handled it. */
  onFetched(response: FetchResponse, from: Endpoint): void;
  onFatal(error: unknown): void;
}
