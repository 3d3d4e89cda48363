import type { Offset } from '@milena/model';
import type { CachedFile, Clock, DiskFile } from '@milena/platform';
import type { LogConfig } from '../base/log-config';

/** A range grows for this fraction of the time for which it is trusted, so its newest part may be trusted that much less. */
const STEPS = 8;
const RANGES_MAX = 32;

/** The batches of a segment from position `start` up to `end`, which have the offsets from `from` up to `upTo`. */
export interface BatchRange {
  readonly start: number;
  end: number;
  readonly from: Offset;
  upTo: Offset;
}

/** The monotonic time, and `log.trusted.cache.ms`. */
export interface TrustTime {
  readonly nowMs: number;
  readonly trustMs: number;
}

export function trustTime(log: { readonly config: LogConfig; readonly options: { readonly clock: Clock } }): TrustTime {
  return { nowMs: log.options.clock.monotonicMs(), trustMs: log.config.trustedCacheMs };
}

/**
 * The rule for which bytes of a segment may be sent without verification (decision 37): a range that this process wrote or
 * verified in the last few minutes, if it is cached now, and no read of the file has missed the cache since. Being cached
 * proves nothing alone, because the kernel reads ahead.
 */
export class TrustedRanges {
  /** By their start. They may overlap. */
  #ranges: (BatchRange & { readonly atMs: number })[] = [];
  /** The misses of the file when the ranges were added. */
  #misses = 0;

  /** Adds batches that were written to `file` or verified just now. */
  add(file: DiskFile, { start, end, from, upTo }: BatchRange, { nowMs, trustMs }: TrustTime): void {
    const cached = trustMs > 0 ? file.pageCache() : undefined;
    if (cached === undefined) return;
    cached.watch(end);
    this.#clearAfterMiss(cached);
    if (reloadsFirstPage(cached, start)) this.clear();
    const growing = this.#ranges.findLast(
      (range) => range.start <= start && start <= range.end && nowMs - range.atMs < trustMs / STEPS,
    );
    if (growing === undefined) {
      const live = this.#ranges.filter(({ atMs }) => nowMs - atMs < trustMs).sort((a, b) => b.atMs - a.atMs);
      this.#ranges = [{ start, end, from, upTo, atMs: nowMs }, ...live.slice(0, RANGES_MAX - 1)];
      this.#ranges.sort((a, b) => a.start - b.start);
    } else if (end > growing.end) {
      growing.end = end;
      growing.upTo = upTo;
    }
  }

  clear(): void {
    this.#ranges = [];
  }

  /** Returns the longest trusted range for which `isWanted` holds. Its bytes must still pass `isStillCached`. */
  find(
    file: DiskFile,
    { nowMs, trustMs }: TrustTime,
    isWanted: (range: BatchRange) => boolean,
  ): BatchRange | undefined {
    const cached = this.#ranges.length === 0 ? undefined : file.pageCache();
    if (cached === undefined) return undefined;
    this.#clearAfterMiss(cached);
    let joined: BatchRange | undefined;
    for (const range of this.#ranges) {
      if (nowMs - range.atMs >= trustMs) continue;
      if (joined === undefined || range.start > joined.end) {
        if (joined !== undefined && isWanted(joined)) return joined;
        joined = range;
      } else if (range.end > joined.end)
        joined = { start: joined.start, end: range.end, from: joined.from, upTo: range.upTo };
    }
    return joined !== undefined && isWanted(joined) ? joined : undefined;
  }

  #clearAfterMiss({ misses }: CachedFile): void {
    if (misses !== this.#misses) this.clear();
    this.#misses = misses;
  }
}

/**
 * Whether bytes of a trusted range have stayed in the cache. An append to an evicted file reads its last page from the disk,
 * and no read misses. That shows only in the page before.
 */
export function isStillCached(file: CachedFile, position: number, length: number): boolean {
  const from = Math.max(0, position - file.pageBytes);
  return file.has(from, position + length - from);
}

/** Whether an append at `position` reads the first page from the disk. No page before it would show that later. */
function reloadsFirstPage(file: CachedFile, position: number): boolean {
  return position > 0 && position < file.pageBytes && file.isWritten(0, position) && !file.has(0, position);
}
