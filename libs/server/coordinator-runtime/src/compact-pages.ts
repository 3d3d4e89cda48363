import type { KeyedBytes } from '@milena/model';
import type { CoordinatorStore, ScanResult } from './coordinator-store';
import { manifestAfter, pagesWeight, type StoreManifest } from './store-manifest';
import { encodePage, PAGE_BYTES, pageRecords, recordBytes, type StorePage } from './store-page';

/** Dirty pages are compacted when they reach this share of the compacted ones. It bounds the excess that a load reads. */
const DIRTY_RATIO = 0.5;
/** One pass indexes the dirty pages until it has this many keys, which take about 25 MiB. */
const KEYS_MAX = 250_000;
/** The most pages that one write replaces. */
const MERGED_PAGES_MAX = 64;

export interface CompactPagesOptions {
  readonly store: CoordinatorStore;
  readonly partition: number;
  readonly isCancelled: () => boolean;
  /** See `Coordination.supersedingKey`. */
  readonly supersedingKey: ((key: Buffer) => Buffer) | undefined;
  /** Overrides the number of keys at which a pass stops indexing. */
  readonly keysMax?: number;
}

/** The records of the dirty pages up to `lastPage`, numbered in order: the number of the last record of each key. */
interface KeyIndex {
  readonly latest: Map<string, number>;
  lastPage: number;
}

/** Whether enough pages were appended since the last compaction to pay for another one. */
export function needsCompaction({ weight, cleanWeight, firstDirtyPage, nextPage }: StoreManifest): boolean {
  return firstDirtyPage < nextPage && weight - cleanWeight >= Math.max(PAGE_BYTES, cleanWeight * DIRTY_RATIO);
}

/**
 * Runs one pass of compaction, as Kafka's log cleaner does: indexes the keys of the dirty pages, then removes overwritten
 * records and tombstones, and merges small pages. Records stay in log order. The pass works from the oldest page to the
 * newest, so a tombstone outlives the values that it deletes, and the pages yield the same state after every write.
 *
 * Returns the new manifest, or why the pass ended early; the caller must then read the manifest from the store again.
 */
export async function compactPages(
  options: CompactPagesOptions,
  manifest: StoreManifest,
): Promise<StoreManifest | Exclude<ScanResult, 'done'>> {
  const { store, partition, isCancelled, keysMax = KEYS_MAX } = options;
  const index: KeyIndex = { latest: new Map(), lastPage: -1 };
  let count = 0;
  const indexed = await store.scan(
    partition,
    { from: manifest.firstDirtyPage, isCancelled, pause: undefined },
    (page) => {
      for (const { key } of pageRecords(page)) index.latest.set(key.toString('latin1'), count++);
      index.lastPage = page.number;
      return index.latest.size < keysMax;
    },
  );
  if (indexed !== 'done') return indexed;
  if (index.lastPage < 0) return 'corrupt';
  const rewriter = new PageRewriter(options, manifest, index);
  const rewritten = await store.scan(partition, { from: 0, isCancelled, pause: undefined }, (page) =>
    rewriter.add(page),
  );
  return rewritten === 'done' ? rewriter.result : rewritten;
}

/** Filters pages in order, and replaces each run of them that fills a page with that page. */
class PageRewriter {
  /** Remains `corrupt` if the last indexed page never arrives. */
  result: StoreManifest | 'corrupt' | 'interrupted' = 'corrupt';
  #dirtyRecords = 0;
  #cleanWeight = 0;
  #run = emptyRun();

  constructor(
    private readonly options: CompactPagesOptions,
    private manifest: StoreManifest,
    private readonly index: KeyIndex,
  ) {}

  /** Takes the next page. Returns whether the rewriter needs more. */
  async add(page: StorePage): Promise<boolean> {
    const run = this.#run;
    const isDirty = page.number >= this.manifest.firstDirtyPage;
    run.pages.push(page);
    for (const record of pageRecords(page)) {
      const number = isDirty ? this.#dirtyRecords++ : -1;
      const key = this.options.supersedingKey?.(record.key) ?? record.key;
      const latest = this.index.latest.get(key.toString('latin1')) ?? -1;
      if (latest > number || record.value === null) run.hasDropped = true;
      else {
        run.records.push(record);
        run.bytes += recordBytes(record);
      }
    }
    const isLast = page.number === this.index.lastPage;
    if (!isLast && run.bytes < PAGE_BYTES / 2 && run.pages.length < MERGED_PAGES_MAX) return true;
    const isWritten = await this.#replaceRun(page.number, isLast);
    if (!isWritten) this.result = 'interrupted';
    else if (isLast) this.result = this.manifest;
    return isWritten && !isLast;
  }

  async #replaceRun(lastPage: number, isLast: boolean): Promise<boolean> {
    const { pages, records, hasDropped } = this.#run;
    this.#run = emptyRun();
    if (!hasDropped && pages.length === 1 && !isLast) {
      this.#cleanWeight += pagesWeight(pages);
      return true;
    }
    const change = { removed: pages, added: records.length === 0 ? [] : [encodePage(lastPage, records)] };
    this.#cleanWeight += pagesWeight(change.added);
    const progress = isLast ? { firstDirtyPage: lastPage + 1, cleanWeight: this.#cleanWeight } : {};
    this.manifest = { ...manifestAfter(this.manifest, change), ...progress };
    return this.options.store.write(this.options.partition, change, this.manifest);
  }
}

function emptyRun(): { pages: StorePage[]; records: KeyedBytes[]; bytes: number; hasDropped: boolean } {
  return { pages: [], records: [], bytes: 0, hasDropped: false };
}
