import type { LeaderInfo } from '@milena/controller-client';
import { failure, ZERO_OFFSET, type Offset, type Result } from '@milena/model';
import {
  UNKNOWN_IDENTITY,
  type MetadataLogListener,
  type QuorumDescription,
  type ReplicaIdentity,
} from '@milena/raft-driver';

/** The error response to any request about the metadata quorum. */
export const NO_QUORUM: Result<never> = failure(
  'UNSUPPORTED_VERSION',
  'this cluster is in ZooKeeper mode: it has no metadata quorum',
);

/**
 * Base class of the broker's and the controller's metadata log in ZooKeeper mode. It tracks the leader; there is no
 * quorum and nothing on disk.
 */
export abstract class LogWithoutQuorum {
  protected listener: MetadataLogListener | undefined;
  /** Offset after the last delivered record. */
  protected end: Offset | undefined;
  #leader: LeaderInfo = { leaderId: undefined, epoch: 0 };

  constructor(readonly nodeId: number) {}

  leader(): LeaderInfo {
    return this.#leader;
  }

  /** Sets the active controller, as read from ZooKeeper. */
  setLeader(leader: LeaderInfo): void {
    this.#leader = leader;
    this.listener?.onLeaderChange(leader);
  }

  subscribe(listener: MetadataLogListener): void {
    this.listener = listener;
  }

  highWatermark(): Offset | undefined {
    return this.end;
  }

  logEndOffset(): Offset {
    return this.end ?? ZERO_OFFSET;
  }

  identity(): ReplicaIdentity {
    return UNKNOWN_IDENTITY;
  }

  kraftVersion(): number {
    return 0;
  }

  upgradeKraftVersion(): Result<void> {
    return NO_QUORUM;
  }

  confirmLeadership(): Promise<Result<void>> {
    return Promise.resolve(NO_QUORUM);
  }

  createSnapshot(): Promise<Result<void>> {
    return Promise.resolve(
      failure(
        'OPERATION_NOT_ATTEMPTED',
        'snapshots are not used in ZooKeeper mode: the metadata is stored in ZooKeeper',
      ),
    );
  }

  describe(): QuorumDescription {
    const { leaderId, epoch } = this.#leader;
    return { leaderId, leaderEpoch: epoch, highWatermark: this.end, voters: [], observers: [] };
  }
}
