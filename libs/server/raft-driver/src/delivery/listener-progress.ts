import type { LeaderInfo } from '@milena/controller-client';
import { runSteps, unlessStale, type ReadSteps } from '@milena/log-store';
import {
  addOffset,
  invariant,
  maxOffset,
  type Offset,
  type OffsetAndEpoch,
  type TimestampMs,
  ZERO_OFFSET,
} from '@milena/model';
import type { Leadership, RaftLog } from '@milena/raft';
import type { BatchView } from '@milena/record-batch';
import { isElectionInProgress } from '../election-in-progress';
import { committedLeaderChange } from '../log/committed-batch';
import type { MetadataLogListener } from '../metadata-log';
import type { OpenSnapshot, SnapshotStore } from '../snapshots/snapshot-store';
import type { CommittedBatches, DeliveredBatch } from './committed-batches';

/**
 * Steps of a snapshot or a large batch that a listener runs before yielding to the event loop: a few milliseconds of work. The first
 * turn runs only one, so that every snapshot takes at least two turns and every simulation exercises the interleaving.
 */
const STEPS = { firstTurn: 1, turn: 4 } as const;

/** A snapshot or a large batch that a listener is applying incrementally. */
interface Loading {
  /** The end offset (exclusive) of the snapshot or batch. */
  readonly end: Offset;
  readonly steps: Iterator<void>;
}

/** The end offset (exclusive) of what a listener was given, with the epoch and the timestamp of its last batch. */
export interface DeliveredEnd extends OffsetAndEpoch {
  readonly timestamp: TimestampMs;
}

/** Converts the state machine's Leadership to the LeaderInfo that listeners and callers get. */
export function leaderInfo({ leaderId, epoch, leaderEndpoint }: Leadership): LeaderInfo {
  return leaderEndpoint === undefined ? { leaderId, epoch } : { leaderId, epoch, endpoint: leaderEndpoint };
}

/** The log and snapshots from which listeners are served. */
export interface ListenerSources {
  readonly log: Pick<RaftLog, 'startOffset'>;
  readonly batches: CommittedBatches;
  readonly snapshots: Pick<SnapshotStore, 'latest' | 'open'>;
  /** Continues the delivery after a read of the disk, which may reject. */
  resumeAfter(reading: Promise<void>): void;
}

/** Tracks one listener's position in the log and delivers its next events (Kafka's ListenerContext). */
export class ListenerProgress {
  #nextOffset: Offset = ZERO_OFFSET;
  #notifiedLeader: LeaderInfo | undefined;
  /** Epoch and timestamp of a loaded snapshot whose leader has not yet been reported to the listener. */
  #untold: { readonly epoch: number; readonly timestamp: TimestampMs } | undefined;
  #isElectionOpen = false;
  /** The epoch of the last `onLeader` call, until `onResigned` is called. */
  #activeEpoch: number | undefined;
  #loading: Loading | undefined;
  /** The snapshot that is being delivered, or whose first bytes are being read. */
  #snapshot: OpenSnapshot | undefined;
  /** The batches at `#nextOffset`, from their read until their delivery. */
  #chunk: readonly DeliveredBatch[] = [];
  /** Committed batches from another voter, which the local log may lack. */
  #ahead: readonly BatchView[] = [];
  #deliveredEnd: DeliveredEnd | undefined;
  #isReading = false;
  #isReplaying: boolean;

  constructor(
    readonly listener: MetadataLogListener,
    private readonly sources: ListenerSources,
  ) {
    this.#isReplaying = listener.onLocalReplayDone !== undefined;
  }

  /** Whether the listener is still to be given the committed records on this node's disk. */
  get isReplaying(): boolean {
    return this.#isReplaying;
  }

  /** The next offset to deliver to the listener. */
  get nextOffset(): Offset {
    return this.#nextOffset;
  }

  /** Undefined before the first snapshot or batch. */
  get deliveredEnd(): DeliveredEnd | undefined {
    return this.#deliveredEnd;
  }

  /** Whether the listener has been given everything below `highWatermark`, and everything that was supplied. */
  isCaughtUp(highWatermark: Offset): boolean {
    return !this.#isReplaying && this.#nextOffset >= this.#committedEnd(highWatermark);
  }

  /** Adds consecutive committed batches from another voter. They must not begin after `nextOffset`. */
  supply(batches: readonly BatchView[]): void {
    this.#ahead = batches;
  }

  #committedEnd(highWatermark: Offset): Offset {
    return maxOffset(highWatermark, this.#ahead.at(-1)?.header.nextOffset ?? ZERO_OFFSET);
  }

  /** Whether the listener is in the middle of a snapshot or a batch. It gets no other callbacks meanwhile. */
  get isLoading(): boolean {
    return this.#loading !== undefined;
  }

  /** Whether the listener is behind, and its next chunk is not being read from the disk. */
  canDeliver(highWatermark: Offset): boolean {
    return !this.#isReading && !this.isCaughtUp(highWatermark);
  }

  /** Aborts the steps in progress. Called when delivery stops. */
  close(): void {
    const { steps } = this.#loading ?? {};
    this.#loading = undefined;
    steps?.return?.();
    this.#closeSnapshot();
  }

  #closeSnapshot(): void {
    this.#snapshot?.close();
    this.#snapshot = undefined;
  }

  /** Runs `read`, and returns true if it has completed. Otherwise it completes later, and then the delivery resumes. */
  #hasRead(read: ReadSteps<void>, shouldContinue: () => boolean): boolean {
    const reading = runSteps(unlessStale(() => !shouldContinue(), read));
    if (!(reading instanceof Promise)) return shouldContinue();
    this.#isReading = true;
    this.sources.resumeAfter(reading.then(() => void (this.#isReading = false)));
    return false;
  }

  /** Notifies the listener of this node's resignation and of a leader change, unless it has been notified already. */
  notifyLeaderChange(now: Leadership): void {
    const activeEpoch = this.#activeEpoch;
    if (activeEpoch !== undefined && (now.role !== 'leader' || now.epoch !== activeEpoch)) {
      this.#activeEpoch = undefined;
      this.listener.onResigned(activeEpoch);
    }
    this.#notifyLeaderAtSnapshot(now);
    const leader = leaderInfo(now);
    if (this.#notifiedLeader === undefined || !sameLeader(this.#notifiedLeader, leader)) {
      this.#notifiedLeader = leader;
      this.listener.onLeaderChange(leader);
    }
    this.#notifyElection(isElectionInProgress(now) || (now.role === 'leader' && this.#activeEpoch !== now.epoch));
  }

  #notifyElection(isOpen: boolean): void {
    if (this.#isElectionOpen === isOpen) return;
    this.#isElectionOpen = isOpen;
    this.listener.onElection(isOpen);
  }

  /**
   * Delivers the next chunk below `highWatermark`, either batches or part of a snapshot. Stops when `shouldContinue` is false.
   */
  deliverChunk(highWatermark: Offset, shouldContinue: () => boolean): void {
    if (this.#nextOffset >= this.#committedEnd(highWatermark) || this.#isReading) return;
    if (this.#loading !== undefined) this.#takeSteps(this.#loading, STEPS.turn, shouldContinue);
    else if (this.#nextOffset >= highWatermark) this.#deliverAhead(shouldContinue);
    else if (!this.#beginSnapshot(highWatermark, shouldContinue)) this.#deliverBatches(highWatermark, shouldContinue);
    if (shouldContinue() && !this.isLoading && !this.#isReading) this.listener.onDelivered(this.#nextOffset);
  }

  /** Delivers the next chunk of what is known to be committed without a leader: a snapshot, and the log before `committed`. */
  replayChunk(committed: Offset, shouldContinue: () => boolean): void {
    const snapshotEnd = this.#loading?.end ?? this.#dueSnapshot()?.offset ?? ZERO_OFFSET;
    this.deliverChunk(maxOffset(committed, snapshotEnd), shouldContinue);
    if (!shouldContinue() || this.isLoading || this.#isReading || this.#nextOffset < committed) return;
    this.#isReplaying = false;
    if (this.#nextOffset > 0) this.listener.onLocalReplayDone?.();
  }

  #deliverBatches(highWatermark: Offset, shouldContinue: () => boolean): void {
    if (this.#chunk.length === 0 && !this.#hasRead(this.#readChunk(highWatermark), shouldContinue)) return;
    const chunk = this.#chunk;
    this.#chunk = [];
    this.#deliver(chunk, shouldContinue);
  }

  *#readChunk(highWatermark: Offset): ReadSteps<void> {
    this.#chunk = yield* this.sources.batches.next(this.#nextOffset, highWatermark);
  }

  #deliverAhead(shouldContinue: () => boolean): void {
    const from = this.#nextOffset;
    const ahead = this.#ahead.filter(({ header }) => header.baseOffset >= from);
    this.#chunk = [];
    this.#deliver(this.sources.batches.chunkOf(ahead, from, this.#committedEnd(from)), shouldContinue);
  }

  #deliver(chunk: readonly DeliveredBatch[], shouldContinue: () => boolean): void {
    for (const batch of chunk) {
      if (!shouldContinue()) return;
      const { header } = batch.view;
      const { nextOffset: offset, partitionLeaderEpoch: epoch, maxTimestamp: timestamp } = header;
      this.#deliveredEnd = { offset, epoch, timestamp };
      const steps = header.isControl
        ? this.#notifyControlBatch(batch.view)
        : this.listener.onCommitted(batch.committed);
      if (steps !== undefined) {
        this.#loading = { end: header.nextOffset, steps: steps[Symbol.iterator]() };
        return;
      }
      this.#nextOffset = header.nextOffset;
    }
  }

  /** Returns the snapshot to deliver, if the listener is at offset 0 or before the log start offset. */
  #dueSnapshot(): OffsetAndEpoch | undefined {
    const { log, snapshots } = this.sources;
    if (this.#snapshot !== undefined) return this.#snapshot.id;
    return this.#nextOffset === 0 || this.#nextOffset < log.startOffset() ? snapshots.latest : undefined;
  }

  /** Starts delivering a snapshot if one is needed. Returns whether it did. */
  #beginSnapshot(highWatermark: Offset, shouldContinue: () => boolean): boolean {
    const latest = this.#dueSnapshot();
    if (latest === undefined) return false;
    invariant(latest.offset <= highWatermark, 'a snapshot must not end above the high watermark', {
      latest,
      highWatermark,
    });
    this.#chunk = [];
    const opened = (this.#snapshot ??= this.sources.snapshots.open(latest));
    if (!this.#hasRead(opened.readAhead(), shouldContinue)) return true;
    const snapshot = opened.load();
    const { id, timestamp } = snapshot;
    const steps = this.listener.onSnapshot(snapshot);
    this.#untold = { epoch: id.epoch, timestamp };
    this.#deliveredEnd = { ...id, timestamp };
    if (steps === undefined) this.#loaded(id.offset);
    else {
      this.#loading = { end: id.offset, steps: steps[Symbol.iterator]() };
      this.#takeSteps(this.#loading, STEPS.firstTurn, shouldContinue);
    }
    return true;
  }

  #takeSteps({ end, steps }: Loading, count: number, shouldContinue: () => boolean): void {
    for (let taken = 0; taken < count && shouldContinue(); taken++) {
      if (this.#snapshot !== undefined && !this.#hasRead(this.#snapshot.readAhead(), shouldContinue)) return;
      if (steps.next().done === true) return this.#loaded(end);
    }
  }

  #loaded(end: Offset): void {
    this.#loading = undefined;
    this.#nextOffset = end;
    this.#closeSnapshot();
  }

  /**
   * A snapshot records its last epoch but not that epoch's leader. Reports the leader if the epoch is still current.
   */
  #notifyLeaderAtSnapshot({ leaderId, epoch }: Leadership): void {
    const unnotified = this.#untold;
    if (unnotified?.epoch !== epoch || leaderId === undefined) return;
    this.#untold = undefined;
    const offset = addOffset(this.#nextOffset, -1);
    this.listener.onCommittedLeaderChange({ leaderId, epoch, offset, timestamp: unnotified.timestamp });
  }

  #notifyControlBatch(view: BatchView): undefined {
    const change = committedLeaderChange(view);
    if (change === undefined) return;
    this.#untold = undefined;
    this.listener.onCommittedLeaderChange(change);
  }

  /** Calls `onLeader` once the first record of this node's epoch, and so everything before it, has been delivered. */
  notifyActive(now: Leadership): void {
    const { role, epoch, epochStartOffset } = now;
    this.#notifyLeaderAtSnapshot(now);
    if (role !== 'leader' || epochStartOffset === undefined || this.#activeEpoch === epoch) return;
    if (this.#nextOffset <= epochStartOffset) return;
    this.#activeEpoch = epoch;
    this.listener.onLeader(epoch, epochStartOffset);
    this.#notifyElection(false);
  }
}

function sameLeader(left: LeaderInfo, right: LeaderInfo): boolean {
  return (
    left.leaderId === right.leaderId &&
    left.epoch === right.epoch &&
    left.endpoint?.host === right.endpoint?.host &&
    left.endpoint?.port === right.endpoint?.port
  );
}
