import type { CopySource, DiscardedRange } from '@milena/log-store';
import { success, type Offset, type Result } from '@milena/model';
import { BackgroundTask, SerialQueue, type Counter, type Timer } from '@milena/platform';
import type { Partition } from '@milena/replica-manager';
import type { CorruptionTracker, TrackedRange } from './corruption-tracker';
import { isOnline, type ScrubberContext } from './scrubber-context';

/** Longest wait that the reads of failed repairs can impose on the next attempt. */
const RETRY_DELAY_MS_MAX = 600_000;
/** A discard handles no further segment after this many ranges, which bounds its response. */
const DISCARDED_RANGES_MAX = 1024;

export interface RepairQueueOptions extends ScrubberContext {
  readonly tracker: CorruptionTracker;
  /** Returns the other replicas of a partition. */
  readonly sourcesOf: (partition: Partition) => readonly CopySource[];
  /** Requests another leader for a partition that this broker leads. Resolves to true if one was elected. */
  readonly resign: (partition: Partition) => Promise<boolean>;
}

/**
 * Repairs one segment at a time. The queue has at most one entry per segment. A partition with ranges that could not be
 * repaired is queued again after `log.scrubber.repair.backoff.ms`, or later if the failed attempts would otherwise read
 * faster than the background scan may.
 */
export class RepairQueue {
  /** The base offsets of the queued segments, each with whether it must be scanned first. */
  readonly #queued = new Map<Partition, Map<Offset, boolean>>();
  readonly #retries = new Set<Partition>();
  /** The offsets at which reads have failed since the last retry. */
  readonly #failedReads = new Map<Partition, Set<Offset>>();
  readonly #repaired: Counter;
  readonly #discarded: Counter;
  /** Bytes read for the current segment, unless that led to a repair, and for earlier such ones since the last retry. */
  readonly #wastedBytes = { current: 0, earlier: 0 };
  /** The wait for the next retry: when it began, and the bytes that the failed attempts before it read. */
  #wait: { readonly sinceMs: number; readonly wastedBytes: number; readonly timer: Timer } | undefined;
  readonly #task: BackgroundTask;
  /** Repairs and discards. Two rewrites of one segment would share their temporary files. */
  readonly #rewrites = new SerialQueue();
  readonly #pause = (bytes: number): Promise<boolean> => {
    this.#wastedBytes.current += bytes;
    return Promise.resolve(!this.#task.isClosed);
  };

  constructor(private readonly options: RepairQueueOptions) {
    this.#task = new BackgroundTask(options.platform, { name: 'log-repair', run: () => this.#run() });
    this.#repaired = options.platform.meter.counter(
      'milena_log_corrupt_ranges_repaired_total',
      'Corrupt ranges in log segments that were repaired from other replicas.',
    );
    this.#discarded = options.platform.meter.counter(
      'milena_log_corrupt_ranges_discarded_total',
      'Corrupt ranges in log segments that were replaced by milena topic discard-corrupt.',
    );
  }

  /** Queues the segment that contains offset `at`, to be scanned and, if it is corrupt, repaired. */
  suspect(partition: Partition, at: Offset): void {
    const offsets = partition.log.integrity.segmentOffsets();
    this.#enqueue(partition, offsets.findLast((base) => base <= at) ?? at, true);
  }

  /** Like `suspect`, unless the offset is in a known range or has been reported since the last retry. */
  readFailed(partition: Partition, at: Offset): void {
    const isKnown = this.options.tracker.rangesOf(partition).some(({ range }) => range.from <= at && at < range.upTo);
    const reported = this.#failedReads.get(partition) ?? new Set<Offset>();
    if (isKnown || reported.has(at)) return;
    this.#failedReads.set(partition, reported.add(at));
    this.suspect(partition, at);
  }

  /** Replaces the known corrupt ranges of a partition even where no replica has a copy (decision 73). */
  discard(
    partition: Partition,
    request: { readonly sources: readonly CopySource[]; readonly validateOnly: boolean },
  ): Promise<Result<readonly DiscardedRange[]>> {
    return this.#rewrites.run(async () => {
      const { log } = partition;
      const pause = (): Promise<boolean> => Promise.resolve(!this.#task.isClosed);
      const discarded: DiscardedRange[] = [];
      const bases = new Set(log.integrity.corruptRanges().map((range) => range.segmentBaseOffset));
      for (const base of [...bases].toReversed()) {
        const outcome = await log.integrity.discardCorrupt(base, { ...request, pause });
        if (log.failure !== undefined) partition.diskFailed(log.failure);
        if (log.integrity.hasStaleState) this.rebuildState(partition);
        if (!outcome.ok) return outcome;
        if (!request.validateOnly) this.#reportDiscarded(partition, outcome.value);
        if (discarded.unshift(...outcome.value) >= DISCARDED_RANGES_MAX) break;
      }
      return success(discarded);
    });
  }

  #reportDiscarded(partition: Partition, ranges: readonly DiscardedRange[]): void {
    const { platform, replicas } = this.options;
    this.#discarded.add(ranges.length);
    for (const { lost, ...range } of ranges) {
      const lostOffsets = lost.map(({ from, upTo }) => `${from} to ${upTo - 1}`).join(', ');
      platform.logger.warn('discarded corrupt range', { ...partition.topicPartition, ...range, lostOffsets });
    }
    if (partition.log.integrity.corruptRanges().length === 0) replicas.repaired(partition);
  }

  /** Queues a partition whose derived state is stale after a repair or a discard, even if it has no segment to handle. */
  rebuildState(partition: Partition): void {
    if (this.#task.isClosed) return;
    if (!this.#queued.has(partition)) this.#queued.set(partition, new Map());
    void this.#task.runNow();
  }

  #enqueue(partition: Partition, base: Offset, needsScan: boolean): void {
    if (this.#task.isClosed) return;
    const segments = this.#queued.get(partition) ?? new Map<Offset, boolean>();
    this.#queued.set(partition, segments.set(base, needsScan || segments.get(base) === true));
    void this.#task.runNow();
  }

  /** Applies a changed configuration to the wait for the next retry. The time that has passed counts. */
  reschedule(): void {
    if (this.#wait === undefined) return;
    this.#wait.timer.cancel();
    this.#startWait(this.#wait.sinceMs, this.#wait.wastedBytes);
  }

  /** Cancels the repair in progress and resolves when it has stopped. */
  async close(): Promise<void> {
    this.#task.close();
    this.#queued.clear();
    this.#wait?.timer.cancel();
    this.#wait = undefined;
    await this.#task.ended();
    await this.#rewrites.drained();
  }

  async #run(): Promise<void> {
    // The caller may be in the middle of a read.
    await Promise.resolve();
    for (const [partition, segments] of this.#queued) {
      this.#queued.delete(partition);
      for (const [base, needsScan] of segments) {
        await this.#rewrites.run(() => this.#handle(partition, base, needsScan));
        this.#wastedBytes.earlier += this.#wastedBytes.current;
        this.#wastedBytes.current = 0;
      }
      await this.#rewrites.run(() => this.#rebuildStateIfStale(partition));
      const { integrity } = partition.log;
      if (integrity.corruptRanges().length === 0 && !integrity.hasStaleState) continue;
      this.#retries.add(partition);
      this.#task.fail('A log still has corrupt ranges or stale producer state.');
    }
    this.#retryLater();
  }

  async #handle(partition: Partition, base: Offset, needsScan: boolean): Promise<void> {
    if (this.#task.isClosed || !isOnline(this.options, partition)) return;
    const { tracker } = this.options;
    const inSegment = (): readonly TrackedRange[] =>
      tracker.rangesOf(partition).filter(({ range }) => range.segmentBaseOffset === base);
    const recorded = partition.log.integrity.corruptRanges().filter((range) => range.segmentBaseOffset === base);
    if (needsScan) await this.#restoreFile(partition, base);
    if (needsScan || recorded.length !== inSegment().length) {
      const scan = await tracker.scan(partition, base, this.#pause);
      if (!scan.ok) return;
      if (!scan.value.hasIntactTransactionIndex) await this.#markStateStale(partition, base);
      if (!scan.value.hasIntactIndexes) await this.#rebuildIndexes(partition, base);
    }
    const ranges = inSegment();
    if (ranges.length === 0) return;
    // An unreachable controller must not delay the repair.
    void this.#resignOnce(partition);
    await this.#repair(partition, base, ranges);
  }

  async #restoreFile(partition: Partition, base: Offset): Promise<void> {
    const { log, topicPartition } = partition;
    const outcome = await log.integrity.restoreFile(base, this.#pause);
    if (outcome.ok || outcome.error.code !== 'KAFKA_STORAGE_ERROR') return;
    const fields = { ...topicPartition, directory: log.dir, segmentBaseOffset: base, error: outcome.error.message };
    this.options.platform.logger.error('failed to restore deleted segment file; retrying later', fields);
  }

  /** Resigns once for all known ranges, so that replicas that are all corrupt do not pass the leadership around. */
  async #resignOnce(partition: Partition): Promise<void> {
    const fresh = this.options.tracker.rangesOf(partition).filter(({ hasResigned }) => !hasResigned);
    if (fresh.length === 0) return;
    for (const range of fresh) range.hasResigned = true;
    const hasResigned = await this.options.resign(partition);
    for (const range of fresh) range.hasResigned = hasResigned;
  }

  async #repair(partition: Partition, base: Offset, ranges: readonly TrackedRange[]): Promise<void> {
    const { tracker, platform, replicas, sourcesOf } = this.options;
    const { log, settings, highWatermark, topicPartition } = partition;
    const request = { sources: sourcesOf(partition), isCompacted: settings.isCompacted, highWatermark };
    const outcome = await log.integrity.repair(base, { ...request, pause: this.#pause });
    if (this.#task.isClosed || !isOnline(this.options, partition) || log !== partition.log) return;
    if (log.failure !== undefined) return partition.diskFailed(log.failure);
    const left = new Set(tracker.rangesOf(partition));
    const inLog = log.integrity.corruptRanges();
    for (const tracked of ranges) {
      const fields = { ...topicPartition, directory: log.dir, ...tracked.range };
      const rest = inLog.find(({ from }) => from > tracked.range.from && from < tracked.range.upTo);
      // Only the start of the range had a copy. The scan reports the rest as a new range, if it is still corrupt.
      if (rest !== undefined) this.#enqueue(partition, base, true);
      if (left.has(tracked)) {
        if (tracked.state === 'unrepairable') continue;
        tracked.state = 'unrepairable';
        if (outcome.ok) platform.logger.error('failed to repair corrupt range; no replica has an intact copy', fields);
        else platform.logger.error('failed to repair corrupt range', { ...fields, error: outcome.error.message });
      } else if (outcome.ok && tracked.range.upTo > log.localLogStartOffset) {
        this.#repaired.add(1);
        this.#wastedBytes.current = 0;
        platform.logger.warn('repaired corrupt range from replica', { ...fields, upTo: rest?.from ?? fields.upTo });
      }
    }
    if (inLog.length === 0) replicas.repaired(partition);
    else if (!outcome.ok && outcome.error.code === 'OPERATION_NOT_ATTEMPTED') {
      // The ranges may have changed since the scan.
      const scan = await tracker.scan(partition, base, this.#pause);
      if (!scan.ok)
        platform.logger.debug('failed to scan log segment', { ...topicPartition, error: scan.error.message });
    }
  }

  async #rebuildStateIfStale(partition: Partition): Promise<void> {
    const { log, settings, highWatermark, topicPartition } = partition;
    if (this.#task.isClosed || !isOnline(this.options, partition) || !log.integrity.hasStaleState) return;
    const { platform, replicas } = this.options;
    const request = { isCompacted: settings.isCompacted, highWatermark, pause: this.#pause };
    const outcome = await log.integrity.rebuildDerivedState(request);
    if (!outcome.ok) this.#wastedBytes.earlier += this.#wastedBytes.current;
    this.#wastedBytes.current = 0;
    if (this.#task.isClosed || !isOnline(this.options, partition) || log !== partition.log) return;
    if (log.failure !== undefined) return partition.diskFailed(log.failure);
    if (outcome.ok) {
      platform.logger.info('rebuilt producer state and transaction indexes after a repair', { ...topicPartition });
      replicas.repaired(partition);
    } else if (log.integrity.corruptRanges().length === 0) {
      const fields = { ...topicPartition, error: outcome.error.message };
      platform.logger.warn('failed to rebuild producer state after a repair; retrying later', fields);
    }
  }

  async #markStateStale(partition: Partition, base: Offset): Promise<void> {
    const { logger } = this.options.platform;
    const fields = { ...partition.topicPartition, directory: partition.log.dir, segmentBaseOffset: base };
    logger.error('found corrupt transaction index', fields);
    const outcome = await partition.log.integrity.markStateStale(base);
    if (!outcome.ok)
      logger.warn('failed to rebuild corrupt transaction index', { ...fields, error: outcome.error.message });
  }

  async #rebuildIndexes(partition: Partition, base: Offset): Promise<void> {
    const { logger } = this.options.platform;
    const fields = { ...partition.topicPartition, directory: partition.log.dir, segmentBaseOffset: base };
    const outcome = await partition.log.integrity.rebuildIndexes(base, this.#pause);
    if (outcome.ok) logger.warn('rebuilt corrupt index of log segment', fields);
    else logger.warn('failed to rebuild corrupt index of log segment', { ...fields, error: outcome.error.message });
  }

  #retryLater(): void {
    if (this.#task.isClosed || this.#wait !== undefined) return;
    const wastedBytes = this.#wastedBytes.earlier;
    this.#wastedBytes.earlier = 0;
    if (this.#retries.size === 0 && this.#failedReads.size === 0) return;
    this.#startWait(this.options.platform.clock.monotonicMs(), wastedBytes);
  }

  #startWait(sinceMs: number, wastedBytes: number): void {
    const { platform, server } = this.options;
    const readMs = (1000 * wastedBytes) / server().number('log.scrubber.io.max.bytes.per.second');
    const waitMs = Math.max(server().number('log.scrubber.repair.backoff.ms'), Math.min(readMs, RETRY_DELAY_MS_MAX));
    const leftMs = Math.max(0, waitMs - (platform.clock.monotonicMs() - sinceMs));
    this.#wait = { sinceMs, wastedBytes, timer: platform.timers.after(leftMs, () => this.#retry()) };
  }

  #retry(): void {
    this.#wait = undefined;
    this.#failedReads.clear();
    for (const each of this.#retries) {
      if (!isOnline(this.options, each)) continue;
      for (const range of each.log.integrity.corruptRanges()) this.#enqueue(each, range.segmentBaseOffset, false);
      if (each.log.integrity.hasStaleState) this.rebuildState(each);
    }
    this.#retries.clear();
  }
}
