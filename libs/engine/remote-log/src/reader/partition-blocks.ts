import type { RemoteMiss, TieredLog } from '@milena/log-store';
import { failure, success, topicPartitionName, type Offset, type Result } from '@milena/model';
import type { RemoteSegment } from '../format/manifest';
import { objectKey } from '../format/object-keys';
import type { Chunk } from '../format/segment-index';
import { readChunks, verifyChunks, type RemoteAccess, type VerifiedChunks } from '../read-objects';
import type { RemoteError, RemoteResult } from '../remote-result';
import { Block } from './block';
import type { BlockCache, Reservation } from './block-cache';
import type { LoadQueue } from './load-queue';
import { windowAfter, type ReadAhead, type ReadAheadWindow } from './read-ahead';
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

/** A block that is `requested` covers only the requested offset, because its end is not known yet. */
type LoadingBlock = OffsetRange &
  ({ readonly kind: 'requested' } | { readonly kind: 'downloading'; readonly length: number });

/** The download of one block. */
interface Load {
  readonly from: Offset;
  /** The rest of the read-ahead window, from this block on. Undefined if a reader started the load, for one chunk. */
  window: ReadAheadWindow | undefined;
  block: LoadingBlock;
  isAwaited: boolean;
  requestedAtMs: number;
}

/** A download that has ended: the chunks that it requested, their bytes or the error, and its memory. */
interface Download {
  readonly segment: IndexedSegment;
  readonly chunks: readonly Chunk[];
  readonly read: RemoteResult<VerifiedChunks>;
  readonly reservation: Reservation;
}

interface Watcher {
  readonly at: Offset;
  readonly onEnded: () => void;
}

/** The cached blocks of one remote log, their downloads, and the readers that wait for them. */
export class PartitionBlocks {
  readonly failures: ReadFailures;
  /** The oldest first. Searches begin at the end, where a sequential reader finds its blocks. */
  readonly #blocks: Block[] = [];
  readonly #loads = new Set<Load>();
  readonly #watchers = new Set<Watcher>();
  /** Where the last sequential reader will continue, if that block is not cached yet. */
  #arriving: { readonly at: Offset; readonly sequentialBytes: number } | undefined;
  #isClosed = false;

  constructor(private readonly options: PartitionBlocksOptions) {
    this.failures = new ReadFailures(options.clock);
  }

  get isIdle(): boolean {
    return this.#blocks.length + this.#loads.size + this.#watchers.size === 0 && this.failures.latest === undefined;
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

  /** Returns the cached block that begins at an offset and has at most `bytesMax`. It requests no download. */
  cachedFrom(at: Offset, bytesMax: number): Block | undefined {
    const block = this.#blockAt(at);
    if (block?.baseOffset !== at || block.length > bytesMax) return undefined;
    this.options.cache.touch(block);
    return block;
  }

  /** Converts an error to what a reader gets. */
  toFailure({ message }: RemoteError): ReturnType<typeof failure> {
    const name = topicPartitionName(this.options.log.topicPartition);
    return failure('KAFKA_STORAGE_ERROR', `failed to read the remote log of ${name}: ${message}`);
  }

  /** Fills the window ahead of a reader of `block` with downloads. */
  readAhead(block: Block): void {
    const { sequentialBytes } = block;
    if (sequentialBytes < block.length / 2) return;
    const following = this.#blockAt(block.endOffset);
    if (following !== undefined) following.earlierBytes = sequentialBytes;
    else this.#arriving = { at: block.endOffset, sequentialBytes };
    this.#fill(block.endOffset, this.options.readAhead.plan(this, sequentialBytes));
  }

  /** Drops the blocks, and ends all waits. Downloads in flight are discarded when they end. */
  close(): void {
    this.#isClosed = true;
    for (const block of [...this.#blocks]) this.options.cache.evict(block);
    this.#wake(() => true);
  }

  /**
   * Requests the first absent block of a window that begins at `from`. That load requests the next one when its download
   * starts, so a window can use all free threads, but takes only one place in the queue.
   */
  #fill(from: Offset, window: ReadAheadWindow): void {
    const { log, queue } = this.options;
    for (let at = from, rest = window; rest.bytes > 0 && rest.blocks > 0 && at < log.localLogStartOffset;) {
      const next = this.#stateAt(at);
      if (next.kind === 'absent' && queue.isBelow(1 / 2)) this.#start(at, rest);
      const waiting = next.kind === 'requested' ? this.#loadAt(at) : undefined;
      // The reader has advanced since the load was requested.
      if (waiting?.window !== undefined && waiting.window.blocks < rest.blocks) waiting.window = rest;
      if (next.kind !== 'downloading' && next.kind !== 'downloaded') return;
      rest = windowAfter(rest, next.length);
      at = next.endOffset;
    }
  }

  #stateAt(at: Offset): BlockState {
    const loading = this.#loadAt(at)?.block;
    const block = loading?.kind === 'downloading' ? loading : (this.#blockAt(at) ?? loading);
    return block ?? { kind: this.failures.at(at) === undefined ? 'absent' : 'failed' };
  }

  #blockAt(at: Offset): Block | undefined {
    return this.#blocks.findLast((block) => covers(block, at));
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
    this.#start(at, undefined);
    return true;
  }

  #start(from: Offset, window: ReadAheadWindow | undefined): void {
    const requestedAtMs = this.options.clock.monotonicMs();
    const block: LoadingBlock = { kind: 'requested', ...oneOffset(from) };
    const load = { from, window, block, isAwaited: window === undefined, requestedAtMs, run: () => this.#run(load) };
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
    const { catalog, cache } = this.options;
    if (load.window === undefined) return this.#loadChunks(load);
    const entry = await catalog.entryAt(load.from);
    if (!entry.ok) return entry;
    const { baseOffset, sizeBytes } = entry.value;
    const isOneBlock = baseOffset === load.from && sizeBytes <= load.window.requestBytes && this.#isAbsent(entry.value);
    const spare = isOneBlock ? cache.tryReserveSpare(sizeBytes) : undefined;
    return spare === undefined ? this.#loadChunks(load) : this.#loadSegment(load, entry.value, spare);
  }

  /** Downloads a complete segment at the same time as its index, which is then needed only to verify the bytes. */
  async #loadSegment(
    load: Load,
    entry: RemoteSegment,
    reservation: Reservation,
  ): Promise<ReadResult<Block> | undefined> {
    const { catalog, cache, access } = this.options;
    const key = objectKey(access.partition, entry.name, 'log');
    this.#markDownloading(load, entry, entry.sizeBytes);
    const [segment, bytes] = await Promise.all([
      catalog.indexOf(entry),
      access.store.getRange(key, { position: 0, length: entry.sizeBytes }, access.signal),
    ]);
    if (!segment.ok) {
      cache.release(reservation);
      return segment;
    }
    const { chunks } = segment.value;
    const read = bytes.ok ? verifyChunks(key, chunks, bytes.value) : bytes;
    return this.#finish(load, { segment: segment.value, chunks, read, reservation });
  }

  /** Reads the index of a segment, and then downloads some of its chunks. */
  async #loadChunks(load: Load): Promise<ReadResult<Block> | undefined> {
    const { catalog, cache, access } = this.options;
    const segment = await catalog.segmentAt(load.from);
    if (!segment.ok) return segment;
    let chunks = this.#missingChunks(segment.value, load);
    if (chunks.length === 0) return undefined;
    const spare = load.window && cache.tryReserveSpare(lengthOf(chunks));
    if (spare === undefined && !load.isAwaited) return undefined;
    if (spare === undefined) chunks = chunks.slice(0, 1);
    this.#markDownloading(load, rangeOf(chunks), lengthOf(chunks));
    const reservation = spare ?? (await cache.reserve(lengthOf(chunks)));
    const read = await readChunks(access, segment.value.name, chunks);
    return this.#finish(load, { segment: segment.value, chunks, read, reservation });
  }

  /** Sets the offsets that a load downloads, and continues its read-ahead after them. */
  #markDownloading(load: Load, { baseOffset, endOffset }: OffsetRange, length: number): void {
    load.block = { kind: 'downloading', baseOffset, endOffset, length };
    if (load.window !== undefined) this.#fill(endOffset, windowAfter(load.window, length));
  }

  /** Caches the intact chunks of a download, or releases its memory. */
  #finish({ isAwaited }: Load, { segment, chunks, read, reservation }: Download): ReadResult<Block> | undefined {
    const { cache, clock } = this.options;
    if (!read.ok || this.#isClosed) {
      cache.release(reservation);
      return read.ok ? undefined : { ...read, range: rangeOf(chunks.slice(0, 1)) };
    }
    const { bytes, chunks: intact } = read.value;
    const block = new Block(segment, intact, { bytes, nowMs: clock.monotonicMs(), isAwaited });
    if (this.#arriving?.at === block.baseOffset) block.earlierBytes = this.#arriving.sequentialBytes;
    this.#blocks.push(block);
    cache.add(block, reservation, () => this.#blocks.splice(this.#blocks.indexOf(block), 1));
    return { ok: true, value: block };
  }

  /** Whether no offset of a range is cached, being downloaded or local. */
  #isAbsent({ baseOffset, endOffset }: OffsetRange): boolean {
    const overlaps = (other: OffsetRange): boolean => other.baseOffset < endOffset && baseOffset < other.endOffset;
    for (const { block } of this.#loads) if (block.kind === 'downloading' && overlaps(block)) return false;
    return endOffset <= this.options.log.localLogStartOffset && !this.#blocks.some(overlaps);
  }

  /** Returns the chunks from the offset of a load on that are neither cached, nor being downloaded, nor local. */
  #missingChunks(segment: IndexedSegment, { from, window, isAwaited }: Load): readonly Chunk[] {
    const bytesMax = window?.requestBytes ?? 0;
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
