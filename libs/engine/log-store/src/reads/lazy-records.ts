import type { FileRange, LazyBytes, LentBytes } from '@milena/bytes';
import { invariant } from '@milena/model';
import { DiskError, type CachedFile } from '@milena/platform';
import type { LogState } from '../state/log-state';
import type { LargeBatch } from './large-batch';
import type { HeldBuffer } from '../base/read-buffers';
import { CorruptBatch, readVerified, type SegmentView } from './read-verified';
import type { BatchBoundary } from '../segments/batch-boundary';
import { awaitSteps, unlessStale, type ReadSteps } from '../base/read-steps';
import { isStillCached, trustTime, type TrustTime } from '../segments/trusted-ranges';
import { reportCorruption } from './run-read';

/** Bytes that `load` reads at a time. */
const LOADED_BYTES = 256 * 1024;
/** Bytes that are checked in the page cache at a time: the listener's largest chunk. */
const CHECKED_BYTES = 1024 * 1024;
/** Results of up to this size are not lazy, because the encoder of a response reads them at once. */
export const COPIED_BYTES_MAX = 4096;

/**
 * Records that are read only when their response is sent. They come from the tail of the log, from a trusted range of the
 * page cache, or from the buffer of an asynchronous read. If a client is so slow that they are in none of these any more,
 * `load` reads and verifies them. Reading fails with DiskError if they have been truncated or deleted.
 */
export class LazyRecords implements LazyBytes, FileRange {
  readonly length: number;
  readonly #generation: number;
  readonly #start: BatchBoundary;
  /** Monotonic time until which the file may be read synchronously. */
  readonly #recentUntilMs: number;
  /** Verified or trusted bytes in a shared buffer, and their file position. */
  #loaded: HeldBuffer | undefined;
  #loadedAt: number;
  /** Where the last verification began. */
  #verifiedStart: BatchBoundary;
  /** The large batch that was verified last. */
  #large: LargeBatch | undefined;
  /** When `availableBytes` last ran. Trust must not expire between that and `read`. */
  #checked: TrustTime;

  constructor(
    private readonly log: LogState,
    private readonly view: SegmentView,
    { start, length, loaded, large }: { start: BatchBoundary; length: number; loaded?: HeldBuffer; large?: LargeBatch },
  ) {
    this.length = length;
    this.#generation = view.segment.generation;
    this.#start = this.#verifiedStart = start;
    this.#loadedAt = start.position;
    this.#checked = trustTime(log);
    this.#loaded = loaded;
    this.#large = large;
    this.#recentUntilMs = loaded === undefined ? this.#checked.nowMs + log.config.tailMs : -Infinity;
  }

  availableBytes(position: number): number {
    const { tail, file, generation } = this.view.segment;
    const at = this.#start.position + position;
    this.#checked = trustTime(this.log);
    const loadedBytes = this.#loadedBytesFrom(position);
    if (loadedBytes > 0) return Math.min(loadedBytes, this.length - position);
    const isInTail = at >= (tail.start?.position ?? Infinity) && this.#checked.nowMs < this.#recentUntilMs;
    // The file of a stale segment may be closed. `read` reports that.
    if (isInTail && (generation !== this.#generation || at >= file.cachedFrom())) return this.length - position;
    const length = Math.min(CHECKED_BYTES, this.length - position);
    return this.#cachedFile(position, length)?.isBusy === false ? length : 0;
  }

  read(target: Buffer, position: number): boolean {
    const loadedBytes = this.#loadedBytesFrom(position);
    const held = this.#loaded;
    if (held?.content !== undefined && loadedBytes > 0 && loadedBytes >= target.length) {
      held.content.copy(target, 0, held.content.length - loadedBytes);
      if (loadedBytes === target.length) this.log.reads.buffers.release(held);
      return true;
    }
    this.#checkCurrent();
    const at = this.#start.position + position;
    const wasInTail = this.#recentUntilMs > -Infinity;
    if (wasInTail && this.view.segment.file.peek(target, at) === target.length) return true;
    return this.#cachedFile(position, target.length)?.peek(target, at) === true;
  }

  get fileRange(): FileRange | undefined {
    // A large batch from the disk need not fit into the page cache.
    const isRead = this.isInMemory || this.#large !== undefined;
    return isRead || !this.#isTrusted(this.length - 1, 1) ? undefined : this;
  }

  sendTo(socket: number, position: number, length: number): number | undefined {
    this.#checked = trustTime(this.log);
    return this.#cachedFile(position, length)?.send(socket, this.#start.position + position, length);
  }

  /** Returns the file if these bytes of it may be used without verification. */
  #cachedFile(position: number, length: number): CachedFile | undefined {
    const file = this.#isTrusted(position, length) ? this.view.segment.file.pageCache() : undefined;
    return file !== undefined && isStillCached(file, this.#start.position + position, length) ? file : undefined;
  }

  #isTrusted(position: number, length: number): boolean {
    const { segment } = this.view;
    const at = this.#start.position + position;
    if (segment.generation !== this.#generation) return false;
    return segment.findTrusted(this.#checked, ({ start, end }) => start <= at && at + length <= end) !== undefined;
  }

  get isInMemory(): boolean {
    return this.#loadedBytesFrom(0) >= this.length;
  }

  lend(): LentBytes {
    const held = this.#loaded;
    invariant(held?.content !== undefined && this.isInMemory, 'only records in memory can be lent');
    return { bytes: held.content.subarray(0, this.length), release: this.log.reads.buffers.pin(held) };
  }

  load(position: number): Promise<void> {
    const { reads } = this.log;
    const wanted = this.#start.position + position;
    if (this.#loadTrusted(position)) return Promise.resolve();
    return reads.run(async () => {
      const taken = reads.buffers.forOneRead();
      const reading = unlessStale(() => this.#isStale, this.#readVerified(wanted, taken.allocate));
      const loaded = await awaitSteps(reading).catch((error: unknown) => this.#failed(error));
      if (loaded === undefined || this.#isStale) throw this.#stale();
      this.#loadedAt = loaded.position;
      this.#loaded = taken.hold(loaded.bytes);
    });
  }

  /** Reads bytes that include the file position `wanted`. */
  *#readVerified(
    wanted: number,
    allocate: (bytes: number) => Buffer,
  ): ReadSteps<{ readonly position: number; readonly bytes: Buffer }> {
    // Only complete batches can be verified, so the read begins at the last known boundary.
    let start = this.#verifiedStart.position <= wanted ? this.#verifiedStart : this.#start;
    while (this.#large?.contains(wanted) !== true) {
      const read = { maxBytes: LOADED_BYTES, allocate, defersLargeBatch: true };
      const { bytes, end, large } = yield* readVerified(this.view, start, read);
      this.#verifiedStart = start;
      this.#large = large;
      if (large === undefined && end.position > wanted) return { position: start.position, bytes };
      start = end;
    }
    const { position, offset } = this.#large.start;
    const piece = yield* this.#large.readPiece(wanted, allocate);
    if (piece !== undefined) return piece;
    const segmentBaseOffset = this.view.segment.baseOffset;
    throw new CorruptBatch({ segmentBaseOffset, position, offset, reason: 'CRC mismatch' });
  }

  /** Copies trusted bytes out of a busy file. Most file systems allow that, but `availableBytes` cannot promise it. */
  #loadTrusted(position: number): boolean {
    const { buffers } = this.log.reads;
    const length = Math.min(LOADED_BYTES, this.length - position);
    const file = this.#cachedFile(position, length);
    if (file === undefined) return false;
    const taken = buffers.forOneRead();
    const bytes = taken.allocate(length).subarray(0, length);
    const held = taken.hold(bytes);
    if (!file.peek(bytes, this.#start.position + position)) {
      buffers.release(held);
      return false;
    }
    this.#loadedAt = this.#start.position + position;
    this.#loaded = held;
    return true;
  }

  #loadedBytesFrom(position: number): number {
    const at = this.#start.position + position - this.#loadedAt;
    return at < 0 ? 0 : Math.max(0, (this.#loaded?.content?.length ?? 0) - at);
  }

  #failed(error: unknown): never {
    this.#checkCurrent();
    if (!(error instanceof CorruptBatch)) throw error;
    reportCorruption(this.log, error.corruption);
    throw new DiskError('EBADMSG', this.view.segment.path('log'), 'read', { cause: error });
  }

  get #isStale(): boolean {
    return this.view.segment.generation !== this.#generation;
  }

  #checkCurrent(): void {
    if (this.#isStale) throw this.#stale();
  }

  #stale(): DiskError {
    return new DiskError('ESTALE', this.view.segment.path('log'), 'read');
  }
}
