import type { SharePartitionId } from '@milena/cluster-protocol';
import { success, type ErrorName, type Result } from '@milena/model';
import { BackgroundTask, DeadlineTimer, type Platform } from '@milena/platform';
import type { Partition } from '@milena/replica-manager';
import {
  SharePartition,
  stateBatchesFromWire,
  stateBatchesToWire,
  type Acknowledgement,
  type AcquiredRange,
  type UndeliverableRecords,
} from '@milena/share-partitions';
import { recordsBetween, ShareReader, type ShareRead } from './share-reader';
import type { ShareRecordSettings } from './share-record-settings';
import type { Persister } from './persister';

/** Delay before a failed write that no request waits for is repeated. */
const WRITE_RETRY_MS = 1_000;

export interface LedSharePartitionOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'meter' | 'logger'>;
  readonly key: SharePartitionId;
  readonly partition: Partition;
  readonly states: Persister;
  /**
   * Called with rejected and exhausted records. They are persisted as archived after it resolves, unless `closed` has
   * aborted by then.
   */
  readonly onGivenUp: (givenUp: readonly UndeliverableRecords[], closed: AbortSignal) => Promise<void>;
  readonly settings: () => ShareRecordSettings;
  /** Resolves `share.auto.offset.reset` to the start offset for a group that is new to the partition. */
  readonly firstOffset: (partition: Partition, beginsAt: ShareRecordSettings['beginsAt']) => Promise<Result<number>>;
  /** Called when records may have become available to acquire. */
  readonly onFree: () => void;
  /**
   * Called when this instance must be replaced, because the share state was reset or the partition has a newer leader.
   */
  readonly onOutdated: () => void;
}

/** A member's limits for acquiring records. */
export interface AcquireLimits {
  readonly memberId: string;
  readonly recordsMax: number;
  readonly batchSize: number;
  /** Whether `recordsMax` is a hard limit that may split a batch. */
  readonly isStrict: boolean;
}

/** Record batches for a member, and the ranges in them that it acquired. The batches may contain other records too. */
export interface AcquiredBatches {
  readonly records: Buffer;
  readonly acquired: readonly AcquiredRange[];
}

/**
 * A share partition at its leader: loads the delivery state, acquires and acknowledges records, and persists changes.
 */
export class LedSharePartition {
  readonly #timer: DeadlineTimer;
  readonly #reader: ShareReader;
  #shared: SharePartition | undefined;
  #stateEpoch = 0;
  #leaderEpoch: number;
  #writing: Promise<ErrorName> | undefined;
  #nextWrite: Promise<ErrorName> | undefined;
  readonly #writeRetry: BackgroundTask;
  readonly #closing = new AbortController();

  constructor(private readonly options: LedSharePartitionOptions) {
    const { clock, timers } = options.platform;
    this.#leaderEpoch = options.partition.leader.leaderEpoch;
    this.#reader = new ShareReader({ partition: options.partition, timers, onRead: options.onFree });
    this.#writeRetry = new BackgroundTask(options.platform, {
      name: 'share-state-write-retry',
      run: () => this.#persistInBackground(),
    });
    this.#timer = new DeadlineTimer({
      clock,
      timers,
      nextMs: () => this.#shared?.nextDeadlineMs,
      onDue: () => this.#expireLocks(),
    });
  }

  /** Loads the persisted share state. No records can be acquired until that is done. */
  async load(): Promise<ErrorName> {
    const { states, key, partition, settings, firstOffset } = this.options;
    const retained = await states.read({ key, leaderEpoch: this.#leaderEpoch });
    if (!retained.ok) return retained.error.code;
    const { stateEpoch, startOffset, batches, deliveryCompleteCount } = retained.value;
    const isNew = startOffset < 0;
    const begins = isNew ? await firstOffset(partition, settings().beginsAt) : success(startOffset);
    if (!begins.ok) return begins.error.code;
    if (this.#closing.signal.aborted) return 'NOT_LEADER_OR_FOLLOWER';
    this.#stateEpoch = stateEpoch;
    const shared = new SharePartition({
      startOffset: begins.value,
      deliveryCompleteCount,
      batches: stateBatchesFromWire(batches),
    });
    // Persist the initial start offset now: the next leader would resolve `latest` to a different offset.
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

  /** Reads the next batches that can be acquired; undefined if there are none, or they are still being read from disk. */
  read(bytes: number): ShareRead | ErrorName | undefined {
    const { partition, settings } = this.options;
    const shared = this.#shared;
    if (shared === undefined) return undefined;
    const { logStartOffset } = partition.log;
    if (logStartOffset > shared.startOffset) shared.updateLogStartOffset(logStartOffset);
    const from = shared.nextOffset;
    const { isolation, ...limits } = settings();
    if (from >= partition.readableEnd(isolation) || !shared.canAcquire(limits)) return undefined;
    const read = this.#reader.read({ from, isolation, bytes });
    if (!read.ok) return read.error.code;
    return read.value.batches.length === 0 ? undefined : read.value;
  }

  /** Acquires the available records of a preceding `read` for a member. */
  acquire(read: ShareRead, wanted: AcquireLimits): AcquiredBatches | undefined {
    const shared = this.#shared;
    if (shared === undefined) return undefined;
    const { settings } = this.options;
    const { lockMs, ...limits } = settings();
    const untilMs = this.#nowMs() + lockMs;
    const from = shared.nextOffset;
    const acquired = shared.acquire({ ...wanted, untilMs, from, batches: read.batches }, limits);
    this.#timer.schedule();
    const first = acquired[0];
    const last = acquired.at(-1);
    if (first !== undefined && last !== undefined)
      return { records: recordsBetween(read, first.firstOffset, last.lastOffset), acquired };
    // Only markers or aborted records were passed. No acknowledgement will persist that, and the lag would include them.
    if (shared.nextOffset > from) void this.#persistInBackground();
    return undefined;
  }

  /** Applies a member's acknowledgements. Resolves once they are persisted. */
  async acknowledge(memberId: string, acknowledgements: readonly Acknowledgement[]): Promise<ErrorName> {
    const shared = this.#shared;
    // The records were acquired from a previous leader and will be redelivered.
    if (shared === undefined) return 'INVALID_RECORD_STATE';
    const { lockMs, ...limits } = this.options.settings();
    const member = { memberId, untilMs: this.#nowMs() + lockMs };
    const taken = shared.acknowledge(member, acknowledgements, limits);
    if (!taken.ok) return taken.error.code;
    this.#timer.schedule();
    return taken.value ? this.#persist() : 'NONE';
  }

  /** Releases the records that a member has acquired. */
  release(memberId: string): void {
    if (this.#shared?.release(memberId, this.options.settings()) !== true) return;
    void this.#persistInBackground();
    this.options.onFree();
  }

  close(): void {
    this.#closing.abort();
    this.#timer.close();
    this.#writeRetry.close();
    this.#reader.close();
    this.#shared = undefined;
  }

  /** Resolves when no write is in flight. */
  async settled(): Promise<void> {
    while (this.#writing !== undefined) await this.#writing;
  }

  #serve(shared: SharePartition): ErrorName {
    if (this.#closing.signal.aborted) return 'NOT_LEADER_OR_FOLLOWER';
    this.#shared = shared;
    this.options.onFree();
    return 'NONE';
  }

  #expireLocks(): void {
    const { settings, onFree, key, platform } = this.options;
    if (this.#shared?.expire(this.#nowMs(), settings()) !== true) return;
    platform.logger.debug('acquisition locks expired; the records are redelivered, or archived at the delivery limit', {
      ...key,
    });
    void this.#persistInBackground();
    onFree();
  }

  /** Persists a change that no request waits for, so that no client would retry a failed write. */
  async #persistInBackground(): Promise<void> {
    const error = await this.#persist();
    if (error === 'NONE') return;
    this.#writeRetry.fail(error);
    this.#writeRetry.trigger(WRITE_RETRY_MS);
  }

  /** Persists the current state. One write is in flight at a time; the next one covers all changes made meanwhile. */
  #persist(): Promise<ErrorName> {
    const before = this.#writing;
    if (before === undefined) {
      const writing = this.#write(this.#shared).finally(() => (this.#writing = undefined));
      this.#writing = writing;
      return writing;
    }
    this.#nextWrite ??= before.then(() => {
      this.#nextWrite = undefined;
      return this.#persist();
    });
    return this.#nextWrite;
  }

  async #write(shared: SharePartition | undefined): Promise<ErrorName> {
    const { states, key, onGivenUp, onFree, onOutdated } = this.options;
    if (shared === undefined) return 'NOT_LEADER_OR_FOLLOWER';
    const { write, progress, givenUp } = shared.beginWrite();
    if (givenUp.length > 0) {
      await onGivenUp(givenUp, this.#closing.signal);
      if (this.#closing.signal.aborted) return 'NOT_LEADER_OR_FOLLOWER';
    }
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
