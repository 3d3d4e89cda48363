import type { Offset, OffsetAndEpoch } from '@milena/model';
import type { RaftResponse } from './messages';
import { sameQuorumState, type QuorumState } from './quorum-state';
import type { Leadership, LogFlush, OutgoingResponse, OutgoingRequest, RaftEffects } from './raft-effects';

/** Accumulates the state machine's effects until the next call of `take`. */
export class EffectsCollector {
  private persist: QuorumState | undefined;
  private flush: LogFlush | undefined;
  private requests: OutgoingRequest[] = [];
  private responses: OutgoingResponse[] = [];
  private highWatermark: Offset | undefined;
  private install: OffsetAndEpoch | undefined;
  private stopped = false;
  private lastLeadership: Leadership | undefined;

  /** `persisted` is the current content of the quorum-state file. */
  constructor(private persisted: QuorumState) {}

  requestPersist(state: QuorumState): void {
    this.persist = sameQuorumState(state, this.persisted) ? undefined : state;
  }

  requestFlush(flush: LogFlush): void {
    this.flush = flush;
  }

  send(request: OutgoingRequest): void {
    this.requests.push(request);
  }

  respond(requestId: number, response: RaftResponse): void {
    this.responses.push({ requestId, response });
  }

  committed(highWatermark: Offset): void {
    this.highWatermark = highWatermark;
  }

  installSnapshot(id: OffsetAndEpoch): void {
    this.install = id;
  }

  stop(): void {
    this.stopped = true;
  }

  take(leadership: Leadership, nextTickMs: number): RaftEffects {
    const effects: RaftEffects = {
      persist: this.persist,
      flush: this.flush,
      requests: this.requests,
      responses: this.responses,
      highWatermark: this.highWatermark,
      installSnapshot: this.install,
      leadership: sameLeadership(leadership, this.lastLeadership) ? undefined : leadership,
      stopped: this.stopped,
      nextTickMs: Number.isFinite(nextTickMs) ? nextTickMs : undefined,
    };
    if (this.persist !== undefined) this.persisted = this.persist;
    this.lastLeadership = leadership;
    this.persist = undefined;
    this.flush = undefined;
    this.requests = [];
    this.responses = [];
    this.highWatermark = undefined;
    this.install = undefined;
    this.stopped = false;
    return effects;
  }
}

function sameLeadership(left: Leadership, right: Leadership | undefined): boolean {
  return (
    right !== undefined &&
    left.role === right.role &&
    left.epoch === right.epoch &&
    left.leaderId === right.leaderId &&
    left.leaderEndpoint?.host === right.leaderEndpoint?.host &&
    left.leaderEndpoint?.port === right.leaderEndpoint?.port
  );
}
