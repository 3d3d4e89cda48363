import type { PartitionLog } from '@milena/log-store';
import { maxOffset, minOffset, type Offset } from '@milena/model';
import { DiskError } from '@milena/platform';

/** The parts of a log that `AcknowledgedEnd` uses. */
export type SyncedLog = Pick<PartitionLog, 'logEndOffset' | 'recoveryPoint' | 'flush' | 'failure'>;

/**
 * Tracks the offset up to which this replica may acknowledge its own log: the log end offset, unless `flush.messages`
 * requires an fsync first. Once that many records are unsynced, the offset waits for an fsync; with `flush.messages=1`
 * it never passes the synced offset. Concurrent appends share one fsync (group commit).
 */
export class AcknowledgedEnd {
  #offset: Offset;
  #syncing: Promise<void> | undefined;
  /** Whether the log was truncated since the last fsync began. */
  #isTruncated = false;
  /** Whether the fsync in progress is the first since a truncation. */
  #syncsTruncation = false;
  #closed = false;

  constructor(
    private readonly log: SyncedLog,
    private flushMessages: number,
    /** Called when the offset has advanced after an fsync. */
    private readonly onMoved: () => void,
    /** Called when an fsync fails. The log must no longer be trusted. */
    private readonly onFailed: (error: unknown) => void,
    /** Called when the disk is full. Resolves when the fsync may be retried. */
    private readonly waitForFreeSpace: (error: DiskError) => Promise<void>,
  ) {
    this.#offset = this.#isSyncDue() ? minOffset(log.recoveryPoint, log.logEndOffset) : log.logEndOffset;
  }

  get offset(): Offset {
    return this.#offset;
  }

  /** Whether a truncation is not yet durable. */
  get isSyncingTruncation(): boolean {
    return this.#isTruncated || this.#syncsTruncation;
  }

  setFlushMessages(flushMessages: number): void {
    this.flushMessages = flushMessages;
  }

  /** Call after an append. Advances the offset at once, or starts an fsync if one is required. */
  appended(): void {
    if (!this.#isSyncDue()) this.#offset = this.log.logEndOffset;
    else this.#syncing ??= this.#sync();
  }

  /**
   * Call after a truncation. It must be fsynced before the next append; otherwise a power failure could leave new
   * records next to truncated ones.
   */
  truncated(): void {
    this.#offset = minOffset(this.#offset, this.log.logEndOffset);
    this.#isTruncated = true;
    this.#syncing ??= this.#sync();
  }

  /** Returns a promise that resolves when the required fsyncs have finished, or undefined if none is in progress. */
  settled(): Promise<void> | undefined {
    return this.#syncing;
  }

  /** Stops calling the callbacks. */
  close(): void {
    this.#closed = true;
  }

  #isSyncDue(): boolean {
    return this.log.logEndOffset - this.log.recoveryPoint >= this.flushMessages;
  }

  async #flush(): Promise<Offset> {
    for (;;) {
      try {
        return await this.log.flush();
      } catch (error) {
        const mayTryAgain = !this.#closed && this.log.failure === undefined;
        if (!mayTryAgain || !(error instanceof DiskError) || !error.isOutOfSpace) throw error;
        await this.waitForFreeSpace(error);
      }
    }
  }

  async #sync(): Promise<void> {
    try {
      do {
        this.#syncsTruncation = this.#isTruncated;
        this.#isTruncated = false;
        const reached = await this.#flush();
        this.#syncsTruncation = false;
        if (this.#closed) return;
        this.#offset = this.#isSyncDue()
          ? maxOffset(this.#offset, minOffset(reached, this.log.logEndOffset))
          : this.log.logEndOffset;
        this.onMoved();
      } while (!this.#closed && (this.#isTruncated || this.#isSyncDue()));
    } catch (error) {
      if (!this.#closed) this.onFailed(error);
    } finally {
      this.#syncing = undefined;
    }
  }
}
