import { readTransactionMarker, type BatchHeader } from '@milena/record-batch';
import type { World } from '../../world';
import type { RetentionRules } from './retention-rules';
import { batchAt, batchText, chainFrom, contains, outcomesOf } from '../batch-chain';
import type { WrittenBatch } from './written-batch';

/** A batch as it was found in a file, an object or a response. */
export interface FoundBatch {
  readonly header: BatchHeader;
  readonly bytes: Buffer;
}

/** The invariants of tiered storage, as the README lists them. */
export const TIERING = {
  remoteLog: 'TS1 the remote log holds the committed batches',
  objects: 'TS2 the objects of the remote log stay intact',
  localCopy: 'TS3 no local segment is deleted before its copy is committed',
  retention: 'TS4 only retention and DeleteRecords delete records',
  survival: 'TS5 every leader continues the remote log',
  reads: 'TS6 consumers read the log of their leader',
  outcomes: 'TS7 a transaction in the remote log retains its outcome',
  sequences: 'T1 contiguous sequences',
  restore: 'TS9 a restore finds a complete remote log',
} as const;

/** Everything that was ever appended to one tiered partition, and what must remain of it. */
export class PartitionHistory {
  /** The committed range of the remote log. */
  remoteStart = 0;
  remoteEnd = 0;
  /** The last batch of the remote log; undefined while it is empty. */
  remoteLast: WrittenBatch | undefined;
  /** The chain that leaders must continue: the committed one, or the remote log right after an unclean election. */
  required: WrittenBatch | undefined;
  /** By the offset after the batch, then by leader epoch. */
  readonly #batches = new Map<number, Map<number, WrittenBatch>>();
  /** The batches that have been in the remote log, by the offset after them. */
  readonly #remoteBatches = new Map<number, WrittenBatch>();
  /** By leader epoch: the last batch of the leader, and that of the remote log at its election. */
  readonly #leaderLast = new Map<number, WrittenBatch>();
  readonly #remoteAtElection = new Map<number, WrittenBatch | undefined>();
  /** Leaders of earlier epochs need not have `required`. */
  #requiredFromEpoch = 0;
  #uncleanEpoch = 0;

  constructor(
    private readonly world: World,
    readonly name: string,
    readonly retention: RetentionRules,
  ) {}

  report(invariant: string, message: string): void {
    this.world.report(invariant, `${this.name}: ${message}`);
  }

  /** Returns the batch of a leader epoch that ends before `nextOffset`. */
  find(nextOffset: number, epoch: number): WrittenBatch | undefined {
    return this.#batches.get(nextOffset)?.get(epoch);
  }

  /** Returns the predecessor of a local log that starts at `offset`. */
  batchBefore(offset: number): WrittenBatch | undefined {
    const required = batchAt(this.required, offset - 1);
    if (required?.header.nextOffset === offset) return required;
    // Retention may have emptied the log of an unclean leader, and a power failure may bring its records back.
    const [only, other] = this.#batches.get(offset)?.values() ?? [];
    return this.#remoteBatches.get(offset) ?? (other === undefined ? only : undefined);
  }

  /** Returns the chain that the leader of `epoch` must serve. The remote log wins against the leader's own log. */
  chainOf(epoch: number): WrittenBatch | undefined {
    const own = this.#leaderLast.get(epoch);
    const remote = this.#remoteAtElection.get(epoch);
    if (own === undefined || remote === undefined || remote.header.nextOffset <= this.remoteStart) return own ?? remote;
    const atRemoteEnd = batchAt(own, remote.header.baseOffset);
    return atRemoteEnd === remote || atRemoteEnd === undefined ? own : remote;
  }

  /** Records a new leader epoch that the controller has committed. */
  elected(epoch: number, isUnclean: boolean): void {
    this.#remoteAtElection.set(epoch, this.remoteLast);
    if (!isUnclean) return;
    this.required = this.remoteLast;
    this.#uncleanEpoch = epoch;
    this.#requiredFromEpoch = epoch;
  }

  /** Records and checks a batch that a leader has appended to a log that starts at `logStart`. */
  appended({ header, bytes }: FoundBatch, previous: WrittenBatch | undefined, logStart: number): WrittenBatch {
    const { nextOffset, partitionLeaderEpoch: epoch } = header;
    const batch: WrittenBatch = {
      header,
      bytes,
      previous,
      marker: header.isControl ? readTransactionMarker(bytes)?.outcome : undefined,
      seenMs: this.world.time.nowMs(),
      isCommitted: false,
      isReleased: false,
      remoteOutcome: undefined,
    };
    this.#batches.set(nextOffset, (this.#batches.get(nextOffset) ?? new Map<number, WrittenBatch>()).set(epoch, batch));
    this.#leaderLast.set(epoch, batch);
    this.retention.appended(batch);
    if (epoch >= this.#requiredFromEpoch) this.#checkContinuation(batch, logStart);
    if (header.producerId >= 0) this.#checkProducer(batch, logStart);
    return batch;
  }

  /** Records the log of the broker that leads in `epoch`. */
  led(
    epoch: number,
    last: WrittenBatch,
    { highWatermark, logStart }: { highWatermark: number; logStart: number },
  ): void {
    this.#leaderLast.set(epoch, last);
    const committed = batchAt(last, highWatermark - 1);
    for (let batch = committed; batch !== undefined && !batch.isCommitted; batch = batch.previous) {
      batch.isCommitted = true;
    }
    const { required } = this;
    const requiredEnd = Math.max(this.remoteEnd, required?.header.nextOffset ?? 0);
    if (committed === undefined || epoch < this.#uncleanEpoch || committed.header.nextOffset <= requiredEnd) return;
    // An unclean leader that has not restarted its log yet still has the high watermark of another chain.
    if (required !== undefined && required.header.nextOffset > logStart && !contains(committed, required)) return;
    // If its log starts after `required`, only the epochs show that: they never decrease along a chain.
    if (committed.header.partitionLeaderEpoch < (required?.header.partitionLeaderEpoch ?? 0)) return;
    this.required = committed;
    this.#requiredFromEpoch = Math.max(this.#requiredFromEpoch, epoch);
  }

  /** Records the batches that a commit in leader epoch `epoch` adds to the remote log. */
  uploaded(batches: readonly WrittenBatch[], epoch: number): void {
    const outcomes = outcomesOf(chainFrom(this.chainOf(epoch), batches[0]?.header.baseOffset ?? Infinity));
    for (const batch of batches) {
      const { nextOffset, baseOffset, isTransactional, isControl } = batch.header;
      const isAdjacent = baseOffset <= this.remoteStart || batch.previous === this.remoteLast;
      batch.remoteOutcome = outcomes.get(batch);
      batch.uploadedMs = this.world.time.nowMs();
      if (!batch.isCommitted || !contains(this.required, batch)) {
        this.report(TIERING.remoteLog, `${batchText(batch)} was uploaded, but is not committed`);
      } else if (!isAdjacent) {
        this.report(TIERING.remoteLog, `${batchText(batch)} does not follow the last batch of the remote log`);
      } else if (isTransactional && !isControl && batch.remoteOutcome === undefined) {
        this.report(TIERING.remoteLog, `${batchText(batch)} was uploaded while its transaction is open`);
      }
      this.#remoteBatches.set(nextOffset, batch);
      this.remoteLast = batch;
    }
    const last = batches.at(-1);
    const isSpanning = [...outcomesOf(batches).values()].includes(undefined);
    if (last !== undefined && isSpanning) this.world.mark('a remote segment ended inside a transaction');
  }

  /** Records that the remote log is empty. The batches that it had, if they are still local, are ordinary ones again. */
  remoteEmptied(): void {
    // Also those below the committed start: once tiering is off, an unclean leader may serve them again.
    for (const batch of this.#remoteBatches.values()) batch.remoteOutcome = undefined;
    if (this.required === this.remoteLast) this.required = undefined;
    this.remoteLast = undefined;
    this.#remoteAtElection.clear();
  }

  /** Checks TS4 for a log start offset that is in effect for the chain `last`: committed, or that of a serving leader. */
  checkLogStart(last: WrittenBatch | undefined, logStart: number, whose: string): void {
    const retained = this.retention.firstRetained(last, this.remoteStart, logStart);
    if (retained === undefined) return;
    this.report(TIERING.retention, `${whose} is ${logStart}, but ${batchText(retained)} must be retained`);
  }

  /** Whether some chain allows this log start offset. A replica may still be on a chain that the leader has left. */
  isPossibleLogStart(logStart: number): boolean {
    if (logStart <= this.remoteStart) return true;
    for (const [nextOffset, byEpoch] of this.#batches) {
      if (nextOffset < logStart) continue;
      for (const batch of byEpoch.values()) {
        if (batch.header.baseOffset >= logStart) continue;
        if (this.retention.firstRetained(batch, this.remoteStart, logStart) === undefined) return true;
      }
    }
    return false;
  }

  #checkContinuation(batch: WrittenBatch, logStart: number): void {
    const { required } = this;
    const isFirstOfEpoch = batch.previous?.header.partitionLeaderEpoch !== batch.header.partitionLeaderEpoch;
    if (isFirstOfEpoch) this.checkLogStart(required, logStart, 'the log start offset of a new leader');
    if (batch.header.baseOffset < this.remoteEnd) {
      return this.report(TIERING.survival, `${batchText(batch)} was appended below the remote end ${this.remoteEnd}`);
    }
    if (required === undefined || required.header.nextOffset <= logStart || contains(batch, required)) return;
    const invariant = required === this.remoteLast ? TIERING.survival : 'P1 committed records stay';
    this.report(invariant, `${batchText(batch)} was appended to a log without ${batchText(required)}`);
  }

  /** Checks a batch against the earlier ones of its producer. A replica need not know those before its log start. */
  #checkProducer(batch: WrittenBatch, logStart: number): void {
    const { producerId, producerEpoch, baseSequence } = batch.header;
    let isLatest = true;
    for (let earlier = batch.previous; earlier !== undefined; earlier = earlier.previous) {
      const { header, marker, remoteOutcome } = earlier;
      if (header.nextOffset <= logStart) return;
      if (header.producerId !== producerId) continue;
      if (marker !== undefined) return;
      const expected = header.baseSequence + header.recordCount;
      if (
        isLatest &&
        batch.marker === undefined &&
        header.producerEpoch === producerEpoch &&
        baseSequence !== expected
      ) {
        return this.report(TIERING.sequences, `${batchText(batch)} has sequence ${baseSequence}, not ${expected}`);
      }
      if (remoteOutcome !== undefined) return this.#checkLostMarker(batch, earlier);
      if (!header.isTransactional) return;
      isLatest = false;
    }
  }

  /** Checks TS7: a transaction that is open although it began in the remote log must first get its marker back. */
  #checkLostMarker(batch: WrittenBatch, begun: WrittenBatch): void {
    // What a deposed leader appends is never committed.
    if (batch.header.partitionLeaderEpoch < this.#requiredFromEpoch) return;
    if (batch.marker === begun.remoteOutcome) return this.world.mark('a leader wrote a marker that had been lost');
    const found = `${batchText(batch)} is ${batch.marker === undefined ? 'data' : `a marker: ${batch.marker}`}`;
    this.report(TIERING.outcomes, `${batchText(begun)} has lost its marker (${begun.remoteOutcome}), and ${found}`);
  }
}
