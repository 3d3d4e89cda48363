import type { RemoteMiss, TieredLog } from '@milena/log-store';
import { failure, success, topicPartitionName, type Offset, type Result } from '@milena/model';
import type { Chunk } from '../format/segment-index';
import { readChunks, type RemoteAccess } from '../read-objects';
import type { RemoteError } from '../remote-result';
import { Block } from './block';
import type { BlockCache } from './block-cache';
import type { LoadQueue } from './load-queue';
import type { ReadAhead } from './read-ahead';
import { ReadFailures } from './read-failures';
import type { RemoteLogReaderOptions } from './reader-options';
import {
  covers,
  oneOffset,
  type IndexedSegment,
  type OffsetRange,
  type ReadResult,
  type RemoteCatalog,
} from './remote-catalog';

/** A load does not start if no reader has requested it for this time. */
const ABANDONED_MS = 10_000;
/** The longest time for which a failure is held back, so that a client that retries at once does not spin. */
const FAILURE_DELAY_MS = 500;

export interface PartitionBlocksOptions extends Pick<RemoteLogReaderOptions, 'clock' | 'timers' | 'tracer'> {
  readonly log: TieredLog;
  readonly access: RemoteAccess;
  readonly catalog: RemoteCatalog;
  readonly cache: BlockCache;
  readonly queue: LoadQueue;
  readonly readAhead: ReadAhead;
  readonly onLoaded: (outcome: ReadResult<unknown>, facts: LoadFacts) => void;
}

/** A download or search that has ended: its first offset, the bytes of records that it got, and its `Tracer.nowMs`. */
export interface LoadFacts {
  readonly from: Offset;
  readonly bytes: number;
  readonly startMs: number;
}

/**
 * The state of the block with an offset: `absent` -> `requested` -> `downloading` -> `downloaded` or `failed`. A block is
 * `absent` again after its eviction, or if its load ends without a download. A retry makes a `failed` block `requested`.
 */
type BlockState = { readonly kind: 'absent' | 'failed' } | LoadingBlock | Block;

/** A block that is `requested` covers only the requested offset, because the index has not been read yet. */
type LoadingBlock = OffsetRange &
  ({ readonly kind: 'requested' } | { readonly kind: 'downloading'; readonly length: number });

/** The download of one block. */
interface Load {
  readonly from: Offset;
  /** The size to download; at least one chunk is. */
  readonly bytesMax: number;
  block: LoadingBlock;
  isAwaited: boolean;
  requestedAtMs: number;
}

interface Watcher {
  readonly at: Offset;
  readonly onEnded: () => void;
}

/** The cached blocks of one remote log, their downloads, and the readers that wait for them. */
export class PartitionBlocks {
  readonly failures: ReadFailures;
  readonly #blocks = new Set<Block>();
  readonly #loads = new Set<Load>();
  readonly #watchers = new Set<Watcher>();
  /** Where the last sequential reader will continue, if that block is not cached yet. */
  #arriving: { readonly at: Offset; readonly sequentialBytes: number } | undefined;
  #isClosed = false;

  constructor(private readonly options: PartitionBlocksOptions) {
    this.failures = new ReadFailures(options.clock);
  }

  get isIdle(): boolean {
    return this.#blocks.size + this.#loads.size + this.#watchers.size === 0 && this.failures.latest === undefined;
  }

  /** Returns the cached block with an offset. Otherwise requests its download. */
  get(at: Offset): Block | RemoteMiss {
    const block = this.#blockAt(at);
    if (block !== undefined) {
      this.options.cache.touch(block);
      return block;
    }
    this.#request(at);
    const failed = this.failures.at(at);
    return {
      kind: 'remote',
      failure: failed && this.toFailure(failed.error).error,
      watch: (onEnded) => this.#watch({ at, onEnded }),
      wait: (deadlineMs) => this.#wait(at, deadlineMs),
    };
  }

  /** Converts an error to what a reader gets. */
  toFailure({ message }: RemoteError): ReturnType<typeof failure> {
    const name = topicPartitionName(this.options.log.topicPartition);
    return failure('KAFKA_STORAGE_ERROR', `failed to read the remote log of ${name}: ${message}`);
  }

  /** Extends the downloads ahead of a reader of `block` by one, if its window has space. */
  readAhead(block: Block): void {
    const { log, queue, readAhead } = this.options;
    const { sequentialBytes } = block;
    if (sequentialBytes < block.length / 2) return;
    const { windowBytes, requestBytes } = readAhead.plan(this, sequentialBytes);
    const following = this.#blockAt(block.endOffset);
    if (following !== undefined) following.earlierBytes = sequentialBytes;
    else this.#arriving = { at: block.endOffset, sequentialBytes };
    for (let at = block.endOffset, bytes = 0; bytes < windowBytes && at < log.localLogStartOffset;) {
      const next = this.#stateAt(at);
      if (next.kind === 'absent' && queue.isBelow(1 / 2)) this.#start(at, requestBytes, false);
      if (next.kind !== 'downloading' && next.kind !== 'downloaded') return;
      bytes += next.length;
      at = next.endOffset;
    }
  }

  /** Drops the blocks, and ends all waits. Downloads in flight are discarded when they end. */
  close(): void {
    this.#isClosed = true;
    for (const block of this.#blocks) this.options.cache.evict(block);
    this.#wake(() => true);
  }

  #stateAt(at: Offset): BlockState {
    const block = this.#blockAt(at) ?? this.#loadAt(at)?.block;
    return block ?? { kind: this.failures.at(at) === undefined ? 'absent' : 'failed' };
  }

  #blockAt(at: Offset): Block | undefined {
    for (const block of this.#blocks) if (covers(block, at)) return block;
    return undefined;
  }

  /** Prefers a load that is `downloading`, because another one for the same offset ends without a download. */
  #loadAt(at: Offset): Load | undefined {
    let found: Load | undefined;
    for (const load of this.#loads) if (covers(load.block, at) && found?.block.kind !== 'downloading') found = load;
    return found;
  }

  /** Returns false if the queue has no space. A later request, or the end of a load, then tries again. */
  #request(at: Offset): boolean {
    const { clock, queue } = this.options;
    const nowMs = clock.monotonicMs();
    const load = this.#loadAt(at);
    if (load !== undefined) Object.assign(load, { isAwaited: true, requestedAtMs: nowMs });
    if (load !== undefined || nowMs < (this.failures.at(at)?.retryAtMs ?? -Infinity)) return true;
    // Every partition may have one load, or those that a request lists first would always fill the queue.
    if (!queue.isBelow(1) && this.#loads.size > 0) return false;
    this.#start(at, 0, true);
    return true;
  }

  #start(from: Offset, bytesMax: number, isAwaited: boolean): void {
    const requestedAtMs = this.options.clock.monotonicMs();
    const block: LoadingBlock = { kind: 'requested', ...oneOffset(from) };
    const load = { from, bytesMax, block, isAwaited, requestedAtMs, run: () => this.#run(load) };
    this.#loads.add(load);
    this.options.queue.add(load);
  }

  async #run(load: Load): Promise<boolean> {
    const { clock, tracer, onLoaded } = this.options;
    const isRequested = clock.monotonicMs() < load.requestedAtMs + ABANDONED_MS || this.#isWatched(load.from);
    const startMs = tracer.nowMs();
    const outcome = isRequested && !this.#isClosed ? await this.#load(load) : undefined;
    this.#loads.delete(load);
    if (this.#isClosed) return true;
    if (outcome !== undefined) {
      const bytes = outcome.ok ? outcome.value.length : 0;
      if (outcome.ok) this.failures.clear(outcome.value);
      else this.failures.add(outcome.range, outcome.error);
      onLoaded(outcome, { from: load.from, bytes, startMs });
      this.#wake((at) => covers(outcome.ok ? outcome.value : outcome.range, at));
    }
    for (const { at } of this.#watchers) if (this.#blockAt(at) === undefined && !this.#request(at)) break;
    return outcome?.ok !== false;
  }

  /** Downloads and caches a block. Resolves to undefined if no download is needed, or read-ahead has no memory. */
  async #load(load: Load): Promise<ReadResult<Block> | undefined> {
    const { catalog, cache, access, clock } = this.options;
    const segment = await catalog.segmentAt(load.from);
    if (!segment.ok) return segment;
    let chunks = this.#missingChunks(segment.value, load);
    if (chunks.length === 0) return undefined;
    const spare = load.bytesMax > 0 ? cache.tryReserveSpare(lengthOf(chunks)) : undefined;
    if (spare === undefined && !load.isAwaited) return undefined;
    if (spare === undefined) chunks = chunks.slice(0, 1);
    const length = lengthOf(chunks);
    load.block = { kind: 'downloading', ...rangeOf(chunks), length };
    const reservation = spare ?? (await cache.reserve(length));
    const read = await readChunks(access, segment.value.name, chunks);
    if (!read.ok || this.#isClosed) {
      cache.release(reservation);
      return read.ok ? undefined : { ...read, range: rangeOf(chunks.slice(0, 1)) };
    }
    const { bytes, chunks: intact } = read.value;
    const block = new Block(segment.value, intact, { bytes, nowMs: clock.monotonicMs(), isAwaited: load.isAwaited });
    if (this.#arriving?.at === block.baseOffset) block.earlierBytes = this.#arriving.sequentialBytes;
    this.#blocks.add(block);
    cache.add(block, reservation, () => this.#blocks.delete(block));
    return { ok: true, value: block };
  }

  /** Returns the chunks from the offset of a load on that are neither cached, nor being downloaded, nor local. */
  #missingChunks(segment: IndexedSegment, { from, bytesMax, isAwaited }: Load): readonly Chunk[] {
    const missing: Chunk[] = [];
    let bytes = 0;
    for (const chunk of segment.chunks) {
      if (chunk.endOffset <= from) continue;
      const isFirst = missing.length === 0;
      bytes += chunk.length;
      if (!isFirst && (bytes > bytesMax || chunk.baseOffset >= this.options.log.localLogStartOffset)) break;
      if (this.#blockAt(chunk.baseOffset) !== undefined) break;
      const other = this.#loadAt(chunk.baseOffset);
      if (other?.block.kind === 'downloading') {
        other.isAwaited ||= isFirst && isAwaited;
        break;
      }
      missing.push(chunk);
    }
    return missing;
  }

  #isWatched(offset: Offset): boolean {
    for (const { at } of this.#watchers) if (at === offset) return true;
    return false;
  }

  #watch(watcher: Watcher): { cancel(): void } {
    // The download may have ended since the read that missed.
    if (this.#isClosed || this.#blockAt(watcher.at) !== undefined) return this.options.timers.after(0, watcher.onEnded);
    this.#watchers.add(watcher);
    return { cancel: () => void this.#watchers.delete(watcher) };
  }

  #wake(isDue: (at: Offset) => boolean): void {
    // A copy, because a woken reader may watch again.
    for (const watcher of [...this.#watchers].filter(({ at }) => isDue(at))) {
      if (this.#watchers.delete(watcher)) watcher.onEnded();
    }
  }

  /** Implements `RemoteMiss.wait`. */
  #wait(at: Offset, deadlineMs: number): Promise<Result<void>> {
    const { clock, timers, log } = this.options;
    const nowMs = clock.monotonicMs();
    const failed = this.failures.at(at);
    const isBackingOff = failed !== undefined && nowMs < failed.retryAtMs;
    // The backoff may have ended since the read that missed.
    if (!isBackingOff && !this.#isClosed && this.#blockAt(at) === undefined) this.#request(at);
    const untilMs = isBackingOff ? Math.min(deadlineMs, failed.retryAtMs, nowMs + FAILURE_DELAY_MS) : deadlineMs;
    return new Promise((resolve) => {
      const timer = timers.after(Math.max(0, untilMs - nowMs), () => {
        watcher.cancel();
        resolve(isBackingOff ? this.toFailure(failed.error) : timedOut(log));
      });
      const watcher = this.#watch({
        at,
        onEnded() {
          timer.cancel();
          resolve(success(undefined));
        },
      });
    });
  }
}

/** The failure of a reader that has waited for the object store until its deadline. */
export function timedOut({ topicPartition }: TieredLog): Result<never> {
  const name = topicPartitionName(topicPartition);
  return failure('REQUEST_TIMED_OUT', `the object store has not returned the remote log of ${name} in time`);
}

function lengthOf(chunks: readonly Chunk[]): number {
  return chunks.reduce((sum, { length }) => sum + length, 0);
}

function rangeOf(chunks: readonly Chunk[]): OffsetRange {
  return chunks.reduce<OffsetRange>(
    ({ baseOffset }, chunk) => ({
      baseOffset: Math.min(baseOffset, chunk.baseOffset) as Offset,
      endOffset: chunk.endOffset,
    }),
    oneOffset(Infinity as Offset),
  );
}
