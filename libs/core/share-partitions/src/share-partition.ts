import { failure, success, type Result } from '@milena/model';
import type { DeliveryState, ShareProgress, StateBatch } from './share-state/share-state';
import { acquireRecords, newRecordsMax, type AcquiredRange, type Acquiring } from './acquire-records';
import type { Acknowledgement, AcknowledgementType } from './acknowledgement';
import { isFree, isHeld, type RecordRun } from './record-run';
import { RecordRuns } from './record-runs';

/** What is configured for the records of a share group. */
export interface SharePartitionLimits {
  /** `share.delivery.count.limit`: who was given a record that often and did not accept it was the last one. */
  readonly deliveriesMax: number;
  /** `share.partition.max.record.locks`: records given out and not done with. */
  readonly locksMax: number;
}

/** Records that members had and that nobody gets any more. */
export interface GivenUpRecords {
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** How often they were given to somebody. */
  readonly deliveryCount: number;
  /** Whether a member said so; else they were given to members as often as they may be. */
  readonly isRejected: boolean;
}

/** What is to be kept, and the number of the write that keeps it. */
export interface ProgressWrite {
  readonly write: number;
  readonly progress: ShareProgress;
  /** What was given up since the write before. */
  readonly givenUp: readonly GivenUpRecords[];
}

/**
 * The records of one partition in one share group (KIP-932), while the partition's leader lives. A record is available, or
 * acquired by one member until its lock ends; then it is accepted, given up, or available again. What a member says counts once
 * it is kept: `beginWrite` and `endWrite` frame each write, and there is one at a time.
 */
export class SharePartition {
  readonly #runs: RecordRuns;
  #givenUp: GivenUpRecords[] = [];
  #write = 1;

  constructor({ startOffset, batches }: ShareProgress) {
    this.#runs = new RecordRuns(startOffset);
    for (const { firstOffset, lastOffset, state, deliveryCount } of batches) {
      const first = Math.max(firstOffset, this.#runs.endOffset);
      // Kafka keeps nothing of records between those it has something to say of.
      if (firstOffset > this.#runs.endOffset) {
        const gap = { first: this.#runs.endOffset, last: firstOffset - 1 };
        this.#runs.push({ ...gap, state: 'available', deliveryCount: 0 });
      }
      if (first <= lastOffset) this.#runs.push({ first, last: lastOffset, state, deliveryCount });
    }
    this.#runs.trim();
  }

  /** The first record that is not done with. */
  get startOffset(): number {
    return this.#runs.startOffset;
  }

  /** Where to read for the next member: the first record that nobody has. */
  get nextOffset(): number {
    for (const run of this.#runs) if (isFree(run)) return run.first;
    return this.#runs.endOffset;
  }

  /**
   * Whether a member can acquire records from `nextOffset`. The limits apply only to new records: in-flight records that are
   * available again can always be acquired, because only their redelivery brings the partition back below the limits.
   */
  canAcquire({ locksMax }: SharePartitionLimits): boolean {
    return this.nextOffset < this.#runs.endOffset || newRecordsMax(this.#runs, locksMax) > 0;
  }

  /** When the first lock ends, on the monotonic clock; undefined while nobody has anything. */
  get nextDeadlineMs(): number | undefined {
    let next: number | undefined;
    for (const run of this.#runs) {
      const { untilMs } = run.acquisition ?? {};
      if (isHeld(run) && untilMs !== undefined && untilMs < (next ?? Infinity)) next = untilMs;
    }
    return next;
  }

  /** Gives a member what nobody has of what was read. */
  acquire(acquiring: Acquiring, limits: SharePartitionLimits): readonly AcquiredRange[] {
    const acquired = acquireRecords(this.#runs, acquiring, limits);
    this.#runs.trim();
    return acquired;
  }

  /**
   * Takes in what a member says of records it has; all of it or nothing. INVALID_RECORD_STATE when it does not have them all,
   * INVALID_REQUEST for records that nobody was ever given. What is done with already may be said again. True when there is
   * something to keep before the member is answered.
   */
  acknowledge(
    { memberId, untilMs }: { readonly memberId: string; readonly untilMs: number },
    said: readonly Acknowledgement[],
    limits: SharePartitionLimits,
  ): Result<boolean> {
    const { startOffset, endOffset } = this.#runs;
    const acknowledgements = said
      .filter(({ lastOffset }) => lastOffset >= startOffset)
      .map((each) => ({ ...each, firstOffset: Math.max(each.firstOffset, startOffset) }));
    for (const { firstOffset, lastOffset } of acknowledgements) {
      if (lastOffset >= endOffset) return failure('INVALID_REQUEST', `nobody was given record ${lastOffset}`);
      const found = this.#runs.within(firstOffset, lastOffset);
      const isComplete = found[0]?.first === firstOffset && found.at(-1)?.last === lastOffset;
      if (!isComplete || !found.every((run) => isHeld(run) && run.acquisition?.memberId === memberId)) {
        return failure('INVALID_RECORD_STATE', `records ${firstOffset} to ${lastOffset} are not all the member's`);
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
    return success(said.some(({ type }) => type !== 'renew'));
  }

  /** A member is gone: others get what it had. Whether it had anything. */
  release(memberId: string, limits: SharePartitionLimits): boolean {
    return this.#letGo((run) => run.acquisition?.memberId === memberId, limits);
  }

  /** Ends the locks whose time is over; whether there were any. */
  expire(nowMs: number, limits: SharePartitionLimits): boolean {
    return this.#letGo(({ acquisition }) => (acquisition?.untilMs ?? Infinity) <= nowMs, limits);
  }

  /** Records before an offset are gone from the log. */
  logBeginsAt(offset: number): void {
    this.#runs.cut(offset);
    this.#runs.trim();
  }

  /** What is to be kept now: what members have said, and who has something may still say it. */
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

  /** The write is over. When it failed members still have what they spoke of. */
  endWrite(write: number, isKept: boolean): void {
    for (const run of [...this.#runs]) {
      if (run.settledBy === undefined || run.settledBy > write) continue;
      this.#runs.change(run.first, run.last, (each) => (isKept ? settled(each) : stillHeld(each)));
    }
    this.#runs.trim();
  }

  #letGo(isOver: (run: RecordRun) => boolean, limits: SharePartitionLimits): boolean {
    const over = [...this.#runs].filter((run) => isHeld(run) && isOver(run));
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
