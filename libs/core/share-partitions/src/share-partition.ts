import { failure, success, type Result } from '@milena/model';
import type { DeliveryState, ShareProgress, StateBatch } from './share-state/share-state';
import { acquireRecords, newRecordsMax, type AcquiredRange, type AcquireRequest } from './acquire-records';
import type { Acknowledgement, AcknowledgementType } from './acknowledgement';
import { isAvailable, isAwaitingAcknowledgement, type RecordRun } from './record-run';
import { RecordRuns } from './record-runs';

/** The delivery limits of a share group. */
export interface SharePartitionLimits {
  /** `share.delivery.count.limit`: a record not accepted after this many deliveries is archived. */
  readonly deliveriesMax: number;
  /** `share.partition.max.record.locks`: maximum number of in-flight records. */
  readonly locksMax: number;
}

/** Delivered records that were archived without being accepted, and so are candidates for a dead-letter topic. */
export interface UndeliverableRecords {
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** How many times the records were delivered. */
  readonly deliveryCount: number;
  /** True if a member rejected the records, false if they reached the delivery count limit. */
  readonly isRejected: boolean;
}

/** The share state to persist, and the sequence number of the write. */
export interface ProgressWrite {
  readonly write: number;
  readonly progress: ShareProgress;
  /** The records that were rejected or reached the delivery count limit since the previous write. */
  readonly givenUp: readonly UndeliverableRecords[];
}

/**
 * The delivery state of one partition in one share group (KIP-932), held by the partition leader. A record is
 * available, or acquired by one member until its lock expires; it then becomes acknowledged, archived or available
 * again. An acknowledgement takes effect once it is persisted. `beginWrite` and `endWrite` bracket each write, one at a
 * time.
 */
export class SharePartition {
  readonly #runs: RecordRuns;
  #givenUp: UndeliverableRecords[] = [];
  #write = 1;

  constructor({ startOffset, batches }: ShareProgress) {
    this.#runs = new RecordRuns(startOffset);
    for (const { firstOffset, lastOffset, state, deliveryCount } of batches) {
      const first = Math.max(firstOffset, this.#runs.endOffset);
      // Kafka persists no state for offsets between state batches; they are available.
      if (firstOffset > this.#runs.endOffset) {
        const gap = { first: this.#runs.endOffset, last: firstOffset - 1 };
        this.#runs.push({ ...gap, state: 'available', deliveryCount: 0 });
      }
      if (first <= lastOffset) this.#runs.push({ first, last: lastOffset, state, deliveryCount });
    }
    this.#runs.trim();
  }

  /** The share-partition start offset (SPSO): the first offset that is neither acknowledged nor archived. */
  get startOffset(): number {
    return this.#runs.startOffset;
  }

  /** The next fetch offset: the first available record, or the end offset if there is none. */
  get nextOffset(): number {
    for (const run of this.#runs) if (isAvailable(run)) return run.first;
    return this.#runs.endOffset;
  }

  /**
   * Whether a member can acquire records from `nextOffset`. The limits apply only to new records: in-flight records that are
   * available again can always be acquired, because only their redelivery brings the partition back below the limits.
   */
  canAcquire({ locksMax }: SharePartitionLimits): boolean {
    return this.nextOffset < this.#runs.endOffset || newRecordsMax(this.#runs, locksMax) > 0;
  }

  /** The monotonic time at which the earliest lock expires; undefined if there are no locks. */
  get nextDeadlineMs(): number | undefined {
    let next: number | undefined;
    for (const run of this.#runs) {
      const { untilMs } = run.acquisition ?? {};
      if (isAwaitingAcknowledgement(run) && untilMs !== undefined && untilMs < (next ?? Infinity)) next = untilMs;
    }
    return next;
  }

  /** Acquires the available records of the fetched batches for a member. */
  acquire(acquiring: AcquireRequest, limits: SharePartitionLimits): readonly AcquiredRange[] {
    const acquired = acquireRecords(this.#runs, acquiring, limits);
    this.#runs.trim();
    return acquired;
  }

  /**
   * Applies a member's acknowledgements, all or none. Returns INVALID_RECORD_STATE if the member has not acquired all
   * the records, and INVALID_REQUEST for offsets beyond the end offset. Offsets before the start offset are ignored.
   * The value is true if state must be persisted before responding.
   */
  acknowledge(
    { memberId, untilMs }: { readonly memberId: string; readonly untilMs: number },
    text: readonly Acknowledgement[],
    limits: SharePartitionLimits,
  ): Result<boolean> {
    const { startOffset, endOffset } = this.#runs;
    const acknowledgements = text
      .filter(({ lastOffset }) => lastOffset >= startOffset)
      .map((each) => ({ ...each, firstOffset: Math.max(each.firstOffset, startOffset) }));
    for (const { firstOffset, lastOffset } of acknowledgements) {
      if (lastOffset >= endOffset)
        return failure('INVALID_REQUEST', `Cannot acknowledge offset ${lastOffset}: it has never been acquired.`);
      const found = this.#runs.within(firstOffset, lastOffset);
      const isComplete = found[0]?.first === firstOffset && found.at(-1)?.last === lastOffset;
      if (
        !isComplete ||
        !found.every((run) => isAwaitingAcknowledgement(run) && run.acquisition?.memberId === memberId)
      ) {
        return failure(
          'INVALID_RECORD_STATE',
          `Cannot acknowledge offsets ${firstOffset} to ${lastOffset}: not all are acquired by this member.`,
        );
      }
    }
    const settledBy = this.#write;
    for (const { firstOffset, lastOffset, type } of acknowledgements) {
      this.#runs.change(firstOffset, lastOffset, (run) =>
        type === 'renew'
          ? { ...run, acquisition: { memberId, untilMs } }
          : { ...run, state: this.#stateAfter(type, run, limits), settledBy },
      );
    }
    // Also for records before the start offset: the write that moved it past an expired record may have failed.
    return success(text.some(({ type }) => type !== 'renew'));
  }

  /** Releases the records that a member has acquired. Returns whether there were any. */
  release(memberId: string, limits: SharePartitionLimits): boolean {
    return this.#releaseWhere((run) => run.acquisition?.memberId === memberId, limits);
  }

  /** Releases the records whose locks have expired. Returns whether there were any. */
  expire(nowMs: number, limits: SharePartitionLimits): boolean {
    return this.#releaseWhere(({ acquisition }) => (acquisition?.untilMs ?? Infinity) <= nowMs, limits);
  }

  /** Drops the records before a new log start offset. */
  updateLogStartOffset(offset: number): void {
    this.#runs.cut(offset);
    this.#runs.trim();
  }

  /**
   * Starts a write and returns the state to persist. Acquired records that are not yet acknowledged are persisted as
   * available.
   */
  beginWrite(): ProgressWrite {
    const batches: StateBatch[] = [];
    for (const { first, last, state, deliveryCount } of this.#runs) {
      const before = batches.at(-1);
      if (before === undefined && state !== 'available') continue;
      if (before?.state === state && before.deliveryCount === deliveryCount) {
        batches[batches.length - 1] = { ...before, lastOffset: last };
      } else batches.push({ firstOffset: first, lastOffset: last, state, deliveryCount });
    }
    const done = batches.filter(({ state }) => state !== 'available');
    const progress = {
      startOffset: batches[0]?.firstOffset ?? this.#runs.endOffset,
      deliveryCompleteCount: done.reduce((sum, each) => sum + each.lastOffset - each.firstOffset + 1, 0),
      batches,
    };
    this.#write += 1;
    const givenUp = this.#givenUp;
    this.#givenUp = [];
    return { write: this.#write - 1, progress, givenUp };
  }

  /** Completes a write. If it failed, its acknowledgements are rolled back and the records stay acquired. */
  endWrite(write: number, isPersisted: boolean): void {
    for (const run of [...this.#runs]) {
      if (run.settledBy === undefined || run.settledBy > write) continue;
      this.#runs.change(run.first, run.last, (each) => (isPersisted ? settled(each) : stillHeld(each)));
    }
    this.#runs.trim();
  }

  #releaseWhere(isOver: (run: RecordRun) => boolean, limits: SharePartitionLimits): boolean {
    const over = [...this.#runs].filter((run) => isAwaitingAcknowledgement(run) && isOver(run));
    for (const { first, last } of over) {
      this.#runs.change(first, last, (run) => settled({ ...run, state: this.#stateAfter('release', run, limits) }));
    }
    this.#runs.trim();
    return over.length > 0;
  }

  #stateAfter(
    type: Exclude<AcknowledgementType, 'renew'>,
    { first, last, deliveryCount }: RecordRun,
    { deliveriesMax }: SharePartitionLimits,
  ): DeliveryState {
    if (type === 'accept') return 'acknowledged';
    if (type === 'release' && deliveryCount < deliveriesMax) return 'available';
    const isRejected = type === 'reject';
    if (type !== 'gap') this.#givenUp.push({ firstOffset: first, lastOffset: last, deliveryCount, isRejected });
    return 'archived';
  }
}

function settled({ first, last, state, deliveryCount }: RecordRun): RecordRun {
  return { first, last, state, deliveryCount };
}

function stillHeld({ settledBy: _, ...run }: RecordRun): RecordRun {
  return { ...run, state: 'available' };
}
