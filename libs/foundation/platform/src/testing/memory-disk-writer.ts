import { DiskError, type Disk } from '../disk';
import { FilePool } from '../file-pool';
import type { SeededRandom } from '../memory/seeded-random';
import type { MemoryDisk } from '../memory/memory-disk';
import type { Timers } from '../timers';
import { applyChange, type BatchOutcome, type DiskChange, type DiskWriter } from '../disk-writer';

export interface MemoryDiskWriterOptions {
  /** The disk that stalls, and that has the sizes of the files. */
  readonly disk: MemoryDisk;
  /** The disk as the process sees it, to which the changes are applied. Default: `disk`. */
  readonly target?: Disk;
  /** Default: one of 1024 descriptors. */
  readonly pool?: FilePool;
  /** The timers of the process. Its queued changes are lost when they end. */
  readonly timers: Timers;
  /** With it, a batch is executed in pieces, so that a crash can leave any prefix of it. */
  readonly random?: SeededRandom;
  /** Returns how many milliseconds a piece of a batch takes, and then its report. Default: 0. */
  readonly latencyMs?: () => number;
}

/** A `DiskWriter` under virtual time. It executes nothing while its disk is stalled. */
export function createMemoryDiskWriter(options: MemoryDiskWriterOptions): DiskWriter {
  const { disk, target = disk, pool = new FilePool(1024), timers, random, latencyMs = () => 0 } = options;
  let count = 0;

  function executeRest(changes: readonly DiskChange[], done: (outcome: BatchOutcome) => void): void {
    const report = (error?: DiskError): void =>
      void timers.after(latencyMs(), () => {
        const outcome = { count, error };
        count = 0;
        done(outcome);
      });
    const left = changes.length - count;
    const piece = changes.slice(count, count + (random?.chance(0.2) === true ? 1 + random.below(left) : left));
    try {
      for (const change of piece) {
        applyChange(target, change);
        count += 1;
      }
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      return report(error);
    }
    if (count === changes.length) report();
    else afterStall(latencyMs(), () => executeRest(changes, done));
  }

  function afterStall(delayMs: number, run: () => void): void {
    timers.after(delayMs, () => (disk.isStalled ? disk.afterStall(() => afterStall(0, run)) : run()));
  }

  const later = <T>(query: () => T): Promise<T> =>
    new Promise<void>((resolve) => afterStall(latencyMs(), resolve)).then(query);

  return {
    target,
    pool,
    isSameThread: false,
    intercept: undefined,
    onBlockingRead: undefined,
    allocate: (bytes) => Buffer.allocUnsafeSlow(bytes),
    execute(take, done) {
      timers.after(0, () => {
        const changes = take();
        if (changes.length === 0) done({ count: 0, error: undefined });
        else afterStall(latencyMs(), () => executeRest(changes, done));
      });
    },
    waitUntilIdle: () => count,
    stat: (path) => disk.stat(path),
    space: (path) => later(() => target.space(path)),
    list: (dir) => later(() => target.list(dir)),
    close: () => Promise.resolve(),
  };
}
