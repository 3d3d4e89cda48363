import type { SharedPartition } from '@milena/cluster-protocol';
import { success, type ErrorName, type Result } from '@milena/model';
import { DeadlineTimer, type Platform } from '@milena/platform';
import type { Partition } from '@milena/replica-manager';
import {
  SharePartition,
  stateBatchesFromWire,
  stateBatchesToWire,
  type Acknowledgement,
  type AcquiredRange,
  type GivenUpRecords,
} from '@milena/share-partitions';
import { readToShare, recordsBetween, type ReadToShare } from './read-to-share';
import type { ShareRecordSettings } from './share-record-settings';
import type { ShareStateKeeper } from './share-states';

/** What a shared partition works with. */
export interface LedSharePartitionOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'logger'>;
  readonly key: SharedPartition;
  readonly partition: Partition;
  readonly states: ShareStateKeeper;
  /** Nobody gets these records any more; that is kept once this is done. */
  readonly onGivenUp: (givenUp: readonly GivenUpRecords[]) => Promise<void>;
  readonly settings: () => ShareRecordSettings;
  /** Where a group begins that has not read the partition before. */
  readonly firstOffset: (partition: Partition, beginsAt: ShareRecordSettings['beginsAt']) => Promise<Result<number>>;
  /** Somebody may be given records again. */
  readonly onFree: () => void;
  /** Another one is to take its place: the group has begun anew, or the partition has another leader. */
  readonly onOutdated: () => void;
}

/** What a member asks for. */
export interface SharedRecordsWanted {
  readonly memberId: string;
  readonly recordsMax: number;
  readonly batchSize: number;
  readonly isStrict: boolean;
}

/** Records that a member was given, among others that it was not. */
export interface GivenRecords {
  readonly records: Buffer;
  readonly acquired: readonly AcquiredRange[];
}

/** A partition that a group shares, at its leader: what becomes of the records, and that it is kept. */
export class LedSharePartition {
  readonly #timer: DeadlineTimer;
  #shared: SharePartition | undefined;
  #stateEpoch = 0;
  #leaderEpoch: number;
  #writing: Promise<ErrorName> | undefined;
  #nextWrite: Promise<ErrorName> | undefined;
  #isClosed = false;

  constructor(private readonly options: LedSharePartitionOptions) {
    const { clock, timers } = options.platform;
    this.#leaderEpoch = options.partition.leader.leaderEpoch;
    this.#timer = new DeadlineTimer({
      clock,
      timers,
      nextMs: () => this.#shared?.nextDeadlineMs,
      onDue: () => this.#endLocks(),
    });
  }

  /** Reads what is kept. Whoever comes before that is done is given nothing yet. */
  async load(): Promise<ErrorName> {
    const { states, key, partition, settings, firstOffset } = this.options;
    const kept = await states.read({ key, leaderEpoch: this.#leaderEpoch });
    if (!kept.ok) return kept.error.code;
    const { stateEpoch, startOffset, batches, deliveryCompleteCount } = kept.value;
    const isNew = startOffset < 0;
    const begins = isNew ? await firstOffset(partition, settings().beginsAt) : success(startOffset);
    if (!begins.ok) return begins.error.code;
    if (this.#isClosed) return 'NOT_LEADER_OR_FOLLOWER';
    this.#stateEpoch = stateEpoch;
    const shared = new SharePartition({
      startOffset: begins.value,
      deliveryCompleteCount,
      batches: stateBatchesFromWire(batches),
    });
    // Where a group begins is decided once: the next leader would find the end of the log elsewhere.
    const error = isNew ? await this.#write(shared) : 'NONE';
    if (error !== 'NONE') return error;
    return this.#serve(shared);
  }

  /**
   * Follows the partition into its current leader epoch. False if an epoch was skipped: another broker may have led in it, so
   * that the state in memory is stale.
   */
  followLeaderEpoch(): boolean {
    const { leaderEpoch } = this.options.partition.leader;
    if (leaderEpoch > this.#leaderEpoch + 1) return false;
    this.#leaderEpoch = leaderEpoch;
    return true;
  }

  /** Reads what somebody may be given next; undefined when there is nothing. */
  read(bytes: number): ReadToShare | ErrorName | undefined {
    const { partition, settings } = this.options;
    const shared = this.#shared;
    if (shared === undefined) return undefined;
    const { logStartOffset } = partition.log;
    if (logStartOffset > shared.startOffset) shared.logBeginsAt(logStartOffset);
    const from = shared.nextOffset;
    const { isolation, ...limits } = settings();
    if (from >= partition.readableEnd(isolation) || !shared.canAcquire(limits)) return undefined;
    const read = readToShare(partition, { from, isolation, bytes });
    if (!read.ok) return read.error.code;
    return read.value.batches.length === 0 ? undefined : read.value;
  }

  /** Gives a member what nobody has of what was read a moment ago. */
  acquire(read: ReadToShare, wanted: SharedRecordsWanted): GivenRecords | undefined {
    const shared = this.#shared;
    if (shared === undefined) return undefined;
    const { settings } = this.options;
    const { lockMs, ...limits } = settings();
    const untilMs = this.#nowMs() + lockMs;
    const from = shared.nextOffset;
    const acquired = shared.acquire({ ...wanted, untilMs, from, batches: read.batches }, limits);
    this.#timer.schedule();
    const [first, last] = [acquired[0], acquired.at(-1)];
    if (first === undefined || last === undefined) return undefined;
    return { records: recordsBetween(read, first.firstOffset, last.lastOffset), acquired };
  }

  /** Takes in what a member says of its records; answers once that is kept. */
  async acknowledge(memberId: string, acknowledgements: readonly Acknowledgement[]): Promise<ErrorName> {
    const shared = this.#shared;
    // What a former leader gave is given again.
    if (shared === undefined) return 'INVALID_RECORD_STATE';
    const { lockMs, ...limits } = this.options.settings();
    const member = { memberId, untilMs: this.#nowMs() + lockMs };
    const taken = shared.acknowledge(member, acknowledgements, limits);
    if (!taken.ok) return taken.error.code;
    this.#timer.schedule();
    return taken.value ? this.#keep() : 'NONE';
  }

  /** A member is gone: others get what it had. */
  release(memberId: string): void {
    if (this.#shared?.release(memberId, this.options.settings()) !== true) return;
    void this.#keep();
    this.options.onFree();
  }

  close(): void {
    this.#isClosed = true;
    this.#timer.close();
    this.#shared = undefined;
  }

  /** Resolves when nothing is being written any more. */
  async settled(): Promise<void> {
    while (this.#writing !== undefined) await this.#writing;
  }

  #serve(shared: SharePartition): ErrorName {
    if (this.#isClosed) return 'NOT_LEADER_OR_FOLLOWER';
    this.#shared = shared;
    this.options.onFree();
    return 'NONE';
  }

  #endLocks(): void {
    const { settings, onFree, key, platform } = this.options;
    if (this.#shared?.expire(this.#nowMs(), settings()) !== true) return;
    platform.logger.debug('locks of shared records ended', { ...key });
    void this.#keep();
    onFree();
  }

  /** Has everything kept that is known now. One write at a time; the next takes all that was said meanwhile. */
  #keep(): Promise<ErrorName> {
    const before = this.#writing;
    if (before === undefined) {
      const writing = this.#write(this.#shared).finally(() => (this.#writing = undefined));
      this.#writing = writing;
      return writing;
    }
    this.#nextWrite ??= before.then(() => {
      this.#nextWrite = undefined;
      return this.#keep();
    });
    return this.#nextWrite;
  }

  async #write(shared: SharePartition | undefined): Promise<ErrorName> {
    const { states, key, onGivenUp, onFree, onOutdated } = this.options;
    if (shared === undefined) return 'NOT_LEADER_OR_FOLLOWER';
    const { write, progress, givenUp } = shared.beginWrite();
    if (givenUp.length > 0) await onGivenUp(givenUp);
    const state = { ...progress, batches: stateBatchesToWire(progress.batches), stateEpoch: this.#stateEpoch };
    const error = await states.write({ key, ...state, leaderEpoch: this.#leaderEpoch });
    shared.endWrite(write, error === 'NONE');
    this.#timer.schedule();
    onFree();
    const isOutdated = error === 'FENCED_STATE_EPOCH' || error === 'FENCED_LEADER_EPOCH' || error === 'INVALID_REQUEST';
    if (isOutdated) onOutdated();
    return error;
  }

  #nowMs(): number {
    return this.options.platform.clock.monotonicMs();
  }
}
