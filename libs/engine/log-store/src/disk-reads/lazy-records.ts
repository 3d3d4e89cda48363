import type { LazyBytes, LentBytes } from '@milena/bytes';
import { invariant } from '@milena/model';
import { DiskError } from '@milena/platform';
import type { LogState } from '../log-state';
import type { HeldBuffer } from './read-buffers';
import { CorruptBatch, readVerified, type SegmentView } from './read-verified';
import type { BatchBoundary } from '../segments/batch-boundary';
import { awaitSteps } from '../segments/read-steps';
import { reportCorruption } from './run-read';

/** Bytes that `load` reads at a time. */
const LOADED_BYTES = 256 * 1024;

/**
 * Records that are copied into a response only when it is sent. They come from the tail of the log, or from the buffer
 * of an asynchronous read. If a client is so slow that they are in neither any more, `load` reads them again. Reading
 * fails with DiskError if they have been truncated or deleted.
 */
export class LazyRecords implements LazyBytes {
  readonly length: number;
  readonly fileRange = undefined;
  readonly #generation: number;
  readonly #start: BatchBoundary;
  /** Monotonic time until which the file may be read synchronously. */
  readonly #recentUntilMs: number;
  /** Verified records in a shared buffer. */
  #loaded: HeldBuffer | undefined;
  #loadedStart: BatchBoundary;

  constructor(
    private readonly log: LogState,
    private readonly view: SegmentView,
    { start, length, loaded }: { start: BatchBoundary; length: number; loaded?: HeldBuffer },
  ) {
    this.length = length;
    this.#generation = view.segment.generation;
    this.#start = this.#loadedStart = start;
    this.#loaded = loaded;
    this.#recentUntilMs = loaded === undefined ? log.options.clock.monotonicMs() + log.config.tailMs : -Infinity;
  }

  availableBytes(position: number): number {
    const { tail, file, generation } = this.view.segment;
    const at = this.#start.position + position;
    const isInTail =
      at >= (tail.start?.position ?? Infinity) && this.log.options.clock.monotonicMs() < this.#recentUntilMs;
    // The file of a stale segment may be closed. `read` reports that.
    if (isInTail && (generation !== this.#generation || at >= file.cachedFrom())) return this.length - position;
    return Math.min(this.#loadedBytesFrom(position), this.length - position);
  }

  read(target: Buffer, position: number): void {
    const loadedBytes = this.#loadedBytesFrom(position);
    const held = this.#loaded;
    if (held?.content !== undefined && loadedBytes > 0 && loadedBytes >= target.length) {
      held.content.copy(target, 0, held.content.length - loadedBytes);
      if (loadedBytes === target.length) this.log.reads.buffers.release(held);
      return;
    }
    this.#checkCurrent();
    const wasInTail = this.#recentUntilMs > -Infinity;
    const count = wasInTail ? this.view.segment.file.peek(target, this.#start.position + position) : 0;
    if (count !== target.length) throw this.#stale();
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
    return reads.run(async () => {
      const taken = reads.buffers.forOneRead();
      // Only complete batches can be verified, so the read begins at the last known boundary.
      for (let start = this.#loadedStart.position <= wanted ? this.#loadedStart : this.#start; ;) {
        this.#checkCurrent();
        const reading = awaitSteps(
          readVerified(this.view, start, { maxBytes: LOADED_BYTES, allocate: taken.allocate }),
        );
        const { bytes, end } = await reading.catch((error: unknown) => this.#failed(error));
        this.#checkCurrent();
        if (end.position > wanted) {
          this.#loadedStart = start;
          this.#loaded = taken.hold(bytes);
          return;
        }
        start = end;
      }
    });
  }

  #loadedBytesFrom(position: number): number {
    const at = this.#start.position + position - this.#loadedStart.position;
    return at < 0 ? 0 : Math.max(0, (this.#loaded?.content?.length ?? 0) - at);
  }

  #failed(error: unknown): never {
    this.#checkCurrent();
    if (!(error instanceof CorruptBatch)) throw error;
    reportCorruption(this.log, error.corruption);
    throw new DiskError('EBADMSG', this.view.segment.path('log'), 'read', { cause: error });
  }

  #checkCurrent(): void {
    if (this.view.segment.generation !== this.#generation) throw this.#stale();
  }

  #stale(): DiskError {
    return new DiskError('ESTALE', this.view.segment.path('log'), 'read');
  }
}
