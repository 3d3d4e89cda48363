import { MalformedInput } from '@milena/bytes';
import type { FailedFetch, LogFetch, ReadyFetch, RemoteMiss, RemoteSearch } from '@milena/log-store';
import { failure, type Offset, type Result } from '@milena/model';
import { objectKey } from '../format/object-keys';
import { corruptObject } from '../remote-result';
import type { Block } from './block';
import { BlockRecords, type BlockSource } from './block-records';
import { PartitionBlocks, timedOut, type PartitionBlocksOptions } from './partition-blocks';
import type { ReadResult, RemoteCatalog } from './remote-catalog';

const EMPTY = Buffer.alloc(0);
/** Smaller results are copied at once, within the limit of the fetch. */
const COPIED_BYTES_MAX = 4096;
const GAPS_MAX = 1024;

/** Reads and searches the remote log of one partition, for as long as its local log is not truncated. */
export class PartitionReader {
  readonly blocks: PartitionBlocks;
  readonly truncations: number;
  /**
   * Where reads continue that found no batch in their block. Without it, a reader would need the blocks on both sides of
   * a gap in the cache at the same time.
   */
  readonly #gaps = new Map<string, Offset>();
  /** The searches that are queued or in flight, each with the function that ends the wait of its caller. */
  readonly #searches = new Set<(result: Result<never>) => void>();

  constructor(
    private readonly options: PartitionBlocksOptions,
    private readonly source: BlockSource,
  ) {
    this.blocks = new PartitionBlocks(options);
    this.truncations = options.log.truncations;
  }

  get isIdle(): boolean {
    return this.blocks.isIdle && this.#searches.size === 0;
  }

  /** Implements `RemoteReader.read`. */
  read(read: LogFetch): ReadyFetch | RemoteMiss | FailedFetch {
    const gapEnd = this.#gaps.size === 0 ? undefined : this.#gaps.get(gapKey(read));
    if (gapEnd !== undefined) return { kind: 'ready', records: EMPTY, nextOffset: gapEnd };
    const block = this.blocks.get(read.from);
    if (block.kind === 'remote') return block;
    const first = this.#tryReadIn(block, read);
    return first.kind === 'ready' && read.isLookup !== true ? this.#extend(first, read) : first;
  }

  /** Runs a search of the indexes in the queue of loads. */
  search<T>(
    { from, deadlineMs }: RemoteSearch,
    look: (catalog: RemoteCatalog) => Promise<ReadResult<T>>,
  ): Promise<Result<T>> {
    const { queue, catalog, clock, timers, tracer, log, onLoaded } = this.options;
    if (!queue.isBelow(1) && this.#searches.size > 0)
      return Promise.resolve(
        failure('KAFKA_STORAGE_ERROR', 'the broker has reached remote.log.reader.max.pending.tasks'),
      );
    return new Promise((resolve) => {
      const end = (result: Result<T>): void => {
        this.#searches.delete(end);
        queue.remove(load);
        timer.cancel();
        resolve(result);
      };
      const run = async (): Promise<boolean> => {
        const startMs = tracer.nowMs();
        const found = await look(catalog);
        if (!found.ok) this.blocks.failures.add(found.range, found.error);
        onLoaded(found, { from, bytes: 0, startMs });
        end(found.ok ? found : this.blocks.toFailure(found.error));
        return found.ok;
      };
      const load = { isAwaited: true, run };
      const timer = timers.after(Math.max(0, deadlineMs - clock.monotonicMs()), () => end(timedOut(log)));
      this.#searches.add(end);
      queue.add(load);
    });
  }

  close(): void {
    this.blocks.close();
    for (const end of this.#searches) end(failure('KAFKA_STORAGE_ERROR', 'the log was closed or truncated'));
  }

  /** Appends the following cached blocks to a small result, or each small segment would cost the client a round trip. */
  #extend(first: ReadyFetch, read: LogFetch): ReadyFetch {
    const bytesMax = Math.min(COPIED_BYTES_MAX, read.maxBytes, read.readNowMax ?? Infinity);
    for (let result = first; ;) {
      const { records, nextOffset: from, abortedTransactions } = result;
      if (!Buffer.isBuffer(records) || records.length === 0 || from >= read.upTo) return result;
      const block = this.blocks.cachedFrom(from, bytesMax - records.length);
      const next = block && this.#tryReadIn(block, { ...read, from, skipsEmpty: false });
      if (next?.kind !== 'ready' || !Buffer.isBuffer(next.records) || next.records.length === 0) return result;
      // A transaction that began earlier is already listed.
      const begun = next.abortedTransactions?.filter(({ firstOffset }) => firstOffset >= from) ?? [];
      result = {
        ...next,
        records: Buffer.concat([records, next.records]),
        ...(abortedTransactions && { abortedTransactions: [...abortedTransactions, ...begun] }),
      };
    }
  }

  #tryReadIn(block: Block, read: LogFetch): ReadyFetch | FailedFetch {
    try {
      return this.#readIn(block, read);
    } catch (error) {
      if (!(error instanceof MalformedInput)) throw error;
      const corrupt = corruptObject(objectKey(this.options.access.partition, block.segmentName, 'log'), error.message);
      this.blocks.failures.add(block, corrupt.error);
      this.options.onLoaded(
        { ...corrupt, range: block },
        { from: read.from, bytes: 0, startMs: this.options.tracer.nowMs() },
      );
      this.options.cache.evict(block);
      return { kind: 'failed', error: this.blocks.toFailure(corrupt.error).error };
    }
  }

  #readIn(block: Block, read: LogFetch): ReadyFetch {
    const slice = block.slice(read);
    if (slice === undefined) {
      if (this.#gaps.size >= GAPS_MAX) this.#gaps.clear();
      this.#gaps.set(gapKey(read), block.endOffset);
      block.sentUpTo(block.end);
      return { kind: 'ready', records: EMPTY, nextOffset: block.endOffset };
    }
    const { start, end, nextOffset } = slice;
    if (start === end) return { kind: 'ready', records: EMPTY, nextOffset };
    if (read.isLookup !== true) this.blocks.readAhead(block);
    const aborted = read.listsAborted === true && {
      abortedTransactions: block.abortedTransactions(read.from, nextOffset),
    };
    if (read.readNowMax !== undefined && end - start > Math.min(read.readNowMax, COPIED_BYTES_MAX))
      return { kind: 'ready', records: new BlockRecords(block, slice, this.source), nextOffset, ...aborted };
    block.sentUpTo(end);
    // A copy, so that the caller does not retain the whole block.
    return { kind: 'ready', records: Buffer.from(block.view(start, end)), nextOffset, ...aborted };
  }
}

function gapKey({ from, skipsEmpty = false }: LogFetch): string {
  return `${from} ${skipsEmpty}`;
}
