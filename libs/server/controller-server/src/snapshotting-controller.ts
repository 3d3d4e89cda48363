import type { LeaderInfo } from '@milena/controller-client';
import { runFirstStep, type Offset, type Steps } from '@milena/model';
import type { ChannelFailure, TraceContext } from '@milena/platform';
import {
  type CommittedBatch,
  type MetadataLogListener,
  type MetadataSnapshot,
  SnapshotGenerator,
  snapshotTriggers,
} from '@milena/raft-driver';
import type { ControllerServerOptions } from './controller-server-options';
import { snapshotOfImage } from './metadata-state-machine';
import type { QuorumController } from './quorum-controller';

/** A controller that writes snapshots of its committed image, as every node does for itself (KIP-630). */
export class SnapshottingController implements MetadataLogListener {
  readonly onLocalReplayDone = undefined;
  readonly #generator: SnapshotGenerator;

  constructor(
    private readonly controller: QuorumController,
    { platform, metadataLog, config }: ControllerServerOptions,
  ) {
    this.#generator = new SnapshotGenerator({
      platform,
      metadataLog,
      triggers: snapshotTriggers(config.server),
      snapshot: () => snapshotOfImage(controller.committedImage),
    });
  }

  *onSnapshot(snapshot: MetadataSnapshot): Iterable<void> {
    yield* this.controller.onSnapshot(snapshot);
    this.#generator.onSnapshot();
  }

  onCommitted(batch: CommittedBatch): Steps | undefined {
    return runFirstStep(this.#apply(batch));
  }

  *#apply(batch: CommittedBatch): Steps {
    yield* this.controller.applyCommitted(batch);
    this.#generator.onCommitted(batch);
  }

  onDelivered(end: Offset): void {
    this.controller.onDelivered(end);
  }

  onLeader(epoch: number, startOffset: Offset, trace?: TraceContext): void {
    this.controller.onLeader(epoch, startOffset, trace);
  }

  onLeaderChange(leader: LeaderInfo): void {
    this.controller.onLeaderChange(leader);
  }

  onCommittedLeaderChange(): void {}

  onElection(isOpen: boolean): void {
    this.controller.onElection(isOpen);
  }

  onResigned(epoch: number): void {
    this.controller.onResigned(epoch);
  }

  onReplicaLost(replicaId: number, failure: ChannelFailure): void {
    this.controller.onReplicaLost(replicaId, failure);
  }

  /** Stops writing snapshots. */
  stop(): void {
    this.#generator.close();
  }
}
