import { topicPartitionName, type Offset } from '@milena/model';
import { BackgroundTask } from '@milena/platform';
import { Throttler, type BrokerDirectory, type Partition } from '@milena/replica-manager';
import type { CorruptionTracker } from './corruption-tracker';
import { readScanCheckpoint, writeScanCheckpoint, type ScanProgress } from './scan-checkpoint';
import { isOnline, type ScrubberContext } from './scrubber-context';

const STALLED_RECHECK_MS = 60_000;
/** A kill loses at most this much of a pass, plus the segment being scanned. */
const CHECKPOINT_INTERVAL_MS = 60_000;
/** Longest sleep between passes, so that a change of the wall clock is noticed. */
const SLEEP_MS_MAX = 3_600_000;

export interface BackgroundScanOptions extends ScrubberContext {
  readonly tracker: CorruptionTracker;
  /** Called for a segment with corrupt batches or indexes. */
  readonly onCorrupt: (partition: Partition, baseOffset: Offset) => void;
}

/** Scans all closed segments once per `log.scrubber.interval.ms`, one at a time and rate-limited. */
export class BackgroundScan {
  readonly #progress = new Map<BrokerDirectory, ScanProgress | undefined>();
  readonly #throttler: Throttler;
  readonly #task: BackgroundTask;

  constructor(private readonly options: BackgroundScanOptions) {
    const { platform, server, replicas } = options;
    const bytesPerSecondMax = (): number => server().number('log.scrubber.io.max.bytes.per.second');
    this.#throttler = new Throttler({ ...platform, bytesPerSecondMax });
    this.#task = new BackgroundTask(platform, { name: 'log-scan', run: () => this.#run() });
    for (const directory of replicas.directories.all) {
      this.#progress.set(directory, readScanCheckpoint(platform, directory.path));
    }
  }

  /** Plans the next pass. Call it once the partitions are known, and after each change of the configuration. */
  schedule(): void {
    this.#task.stop();
    if (!this.#isEnabled()) return;
    const directories = this.options.replicas.directories.online();
    this.#task.trigger(Math.min(SLEEP_MS_MAX, ...directories.map((each) => this.#dueInMs(each))));
  }

  /** Stops the scan and persists its progress. */
  async close(): Promise<void> {
    this.#task.close();
    this.#throttler.close();
    await this.#task.ended();
  }

  #isEnabled(): boolean {
    return !this.#task.isClosed && this.options.server().boolean('log.scrubber.enable');
  }

  #dueInMs(directory: BrokerDirectory): number {
    // A pass over a stalled log directory would hold up the others.
    if (directory.stall.isStalled) return STALLED_RECHECK_MS;
    const progress = this.#progress.get(directory);
    const nowMs = this.options.platform.clock.wallMs();
    if (progress === undefined || progress.last !== undefined || progress.beganMs > nowMs) return 0;
    return Math.max(0, progress.beganMs + this.options.server().number('log.scrubber.interval.ms') - nowMs);
  }

  async #run(): Promise<void> {
    await Promise.resolve();
    // The interrupted pass comes first, then the oldest, so that restarts do not favour the first log directory.
    const rank = (directory: BrokerDirectory): number => {
      const progress = this.#progress.get(directory);
      return progress?.last === undefined ? (progress?.beganMs ?? 0) : -1;
    };
    for (const directory of this.options.replicas.directories.online().toSorted((a, b) => rank(a) - rank(b))) {
      if (this.#isEnabled() && this.#dueInMs(directory) === 0) await this.#pass(directory);
    }
    this.schedule();
  }

  async #pass(directory: BrokerDirectory): Promise<void> {
    const { platform } = this.options;
    const before = this.#progress.get(directory);
    const beganMs = before?.last === undefined ? platform.clock.wallMs() : before.beganMs;
    let progress: ScanProgress = { ...before, beganMs };
    let savedMs = platform.clock.monotonicMs();
    for (const { name, partition, baseOffset } of this.#segmentsAfter(directory, progress)) {
      await this.#scan(partition, baseOffset);
      if (!this.#isEnabled()) break;
      progress = { beganMs, last: { partition: name, baseOffset } };
      if (platform.clock.monotonicMs() - savedMs < CHECKPOINT_INTERVAL_MS) continue;
      await this.#save(directory, progress);
      savedMs = platform.clock.monotonicMs();
    }
    if (this.#isEnabled()) this.#progress.set(directory, { beganMs });
    // A log directory without closed segments needs no file.
    if (progress.last !== undefined) await this.#save(directory, this.#isEnabled() ? { beganMs } : progress);
  }

  async #save(directory: BrokerDirectory, progress: ScanProgress): Promise<void> {
    this.#progress.set(directory, progress);
    if (directory.failure === undefined) await writeScanCheckpoint(directory.logs.options, progress);
  }

  *#segmentsAfter(
    directory: BrokerDirectory,
    { last = { partition: '', baseOffset: -1 } }: ScanProgress,
  ): Generator<{ name: string; partition: Partition; baseOffset: Offset }> {
    const partitions = [...this.options.replicas.hosted.all()]
      .filter((partition) => partition.directory === directory && partition.log.segmentCount > 1)
      .map((partition) => ({ name: topicPartitionName(partition.topicPartition), partition }))
      .filter(({ name }) => name >= last.partition)
      .sort((left, right) => (left.name < right.name ? -1 : 1));
    for (const { name, partition } of partitions) {
      for (const baseOffset of partition.log.integrity.segmentOffsets().slice(0, -1)) {
        const isDone = name === last.partition && baseOffset <= last.baseOffset;
        if (!isDone && isOnline(this.options, partition)) yield { name, partition, baseOffset };
      }
    }
  }

  async #scan(partition: Partition, baseOffset: Offset): Promise<void> {
    const { tracker, onCorrupt, platform } = this.options;
    // Retention or compaction may have removed the segment since the pass reached its partition.
    if (!partition.log.integrity.segmentOffsets().includes(baseOffset)) return;
    const pause = async (bytes: number): Promise<boolean> => (await this.#throttler.pause(bytes)) && this.#isEnabled();
    const scan = await tracker.scan(partition, baseOffset, pause);
    if (scan.ok) {
      const { corruptRanges, hasIntactIndexes, hasIntactTransactionIndex } = scan.value;
      if (corruptRanges.length > 0 || !hasIntactIndexes || !hasIntactTransactionIndex) onCorrupt(partition, baseOffset);
    } else if (scan.error.code === 'KAFKA_STORAGE_ERROR') {
      const fields = { ...partition.topicPartition, segmentBaseOffset: baseOffset, error: scan.error.message };
      platform.logger.warn('failed to scan log segment', fields);
      this.#task.fail(scan.error.message);
    }
  }
}
