import type { PartitionLog } from '@milena/log-store';
import { maxOffset, minOffset, ZERO_OFFSET, type Offset } from '@milena/model';
import { DiskError } from '@milena/platform';

/** The parts of a log that `AcknowledgedEnd` uses. */
export type SyncedLog = Pick<PartitionLog, 'logEndOffset' | 'writtenOffset' | 'recoveryPoint' | 'flush' | 'failure'>;

/**
 * Tracks the offset up to which this replica may acknowledge its own log: the offset that the kernel has, unless
 * `flush.messages` requires an fsync first. Once that many records are unsynced, the offset waits for an fsync; with `flush.messages=1`
 * it never passes the synced offset. Concurrent appends share one fsync (group commit).
 */
export class AcknowledgedEnd {
  #offset: Offset;
  /** What the log before a move between log directories has acknowledged. That log stays until this one is synced. */
  #inherited = ZERO_OFFSET;
  #syncing: Promise<void> | undefined;
  /** Whether the log was truncated since the last fsync began. */
  #isTruncated = false;
  /** Whether the fsync in progress is the first since a truncation. */
  #syncsTruncation = false;
  #closed = false;
  /** Ends the waits of `settled` for the writer thread. */
  #writing: { readonly ended: Promise<void>; readonly end: () => void } | undefined;

  constructor(
    private readonly log: SyncedLog,
    private flushMessages: number,
    /** Called when the offset has advanced after a write or an fsync. */
    private readonly onMoved: () => void,
    /** Called when an fsync fails. The log must no longer be trusted. */
    private readonly onFailed: (error: unknown) => void,
    /** Called when the disk is full. Resolves when the fsync may be retried. */
    private readonly waitForFreeSpace: (error: DiskError) => Promise<void>,
  ) {
    this.#offset = this.#isSyncDue() ? minOffset(log.recoveryPoint, log.writtenOffset) : log.writtenOffset;
  }

  get offset(): Offset {
    return maxOffset(this.#offset, this.#inherited);
  }

  /** Continues from the offset of the log that this one replaces. */
  inherit({ offset }: AcknowledgedEnd): void {
    this.#inherited = offset;
  }

  /** Whether a truncation is not yet durable. */
  get isSyncingTruncation(): boolean {
    return this.#isTruncated || this.#syncsTruncation;
  }

  setFlushMessages(flushMessages: number): void {
    this.flushMessages = flushMessages;
  }

  /** Call after an append. Advances the offset over what is written, or starts an fsync if one is required. */
  appended(): void {
    if (!this.#isSyncDue()) this.#offset = this.log.writtenOffset;
    else this.#syncing ??= this.#sync();
  }

  /** Call when the writer thread has advanced the written offset of the log. */
  written(): void {
    if (this.#closed) return;
    this.appended();
    if (this.log.writtenOffset === this.log.logEndOffset) this.#endWriting();
    this.onMoved();
  }

  /**
   * Call after a truncation. It must be fsynced before the next append; otherwise a power failure could leave new
   * records next to truncated ones.
   */
  truncated(): void {
    this.#offset = minOffset(this.#offset, this.log.logEndOffset);
    this.#inherited = minOffset(this.#inherited, this.log.logEndOffset);
    this.#isTruncated = true;
    this.#syncing ??= this.#sync();
  }

  /**
   * Returns undefined if the entire log may be acknowledged. Otherwise it returns a promise for the next step towards that,
   * after which the caller must call it again.
   */
  settled(): Promise<void> | undefined {
    if (this.#syncing !== undefined || this.log.writtenOffset === this.log.logEndOffset) return this.#syncing;
    if (this.#writing === undefined) {
      let end = (): void => undefined;
      const ended = new Promise<void>((resolve) => (end = resolve));
      this.#writing = { ended, end };
    }
    return this.#writing.ended;
  }

  /** Stops calling the callbacks. */
  close(): void {
    this.#closed = true;
    this.#endWriting();
  }

  #endWriting(): void {
    this.#writing?.end();
    this.#writing = undefined;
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
          ? maxOffset(this.#offset, minOffset(reached, this.log.writtenOffset))
          : this.log.writtenOffset;
        this.onMoved();
      } while (!this.#closed && (this.#isTruncated || this.#isSyncDue()));
    } catch (error) {
      if (!this.#closed) this.onFailed(error);
    } finally {
      this.#syncing = undefined;
    }
  }
}
