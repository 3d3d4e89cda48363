import {
  type Disk,
  type DiskWriter,
  type FilePool,
  type Platform,
  type QueueProgress,
  sameThreadWriter,
} from '@milena/platform';
import { createMemoryDiskWriter, type MemoryDisk, type SeededRandom } from '@milena/platform/testing';
import { ExpectedFiles } from './expected-files';
import type { QueuedWrites } from './queued-writes';
import type { World } from './world';

const EXECUTED = 'W2 the writer executes what was queued';
const NEVER_BLOCKS = 'W3 only the startup waits for a read';
/** The least time between two comparisons of a tree with its expected files. */
const COMPARE_EVERY_MS = 100;

/** Options of `ProcessWriters`. */
export interface ProcessWritersOptions extends Pick<Platform, 'clock' | 'timers' | 'logger'> {
  readonly world: World;
  readonly host: string;
  /** Undefined if the process executes its changes on its event loop. */
  readonly settings: QueuedWrites | undefined;
  readonly disk: MemoryDisk;
  /** `disk` with the faults that the process sees. */
  readonly target: Disk;
  readonly pool: FilePool;
  readonly random: SeededRandom;
  /** Whether the simulation has corrupted the file at `path`. */
  isCorrupted(path: string): boolean;
}

/** The writer threads of one process. Checks W2. */
export class ProcessWriters {
  /** The trees with a queue. A tree comes before the one that contains it. */
  #trees: readonly { readonly expected: ExpectedFiles; readonly queue: QueueProgress }[] = [];

  constructor(private readonly options: ProcessWritersOptions) {}

  /** Whether the end of the process would lose queued writes. */
  get hasQueuedWrites(): boolean {
    return this.#trees.some(({ queue }) => queue.queuedBytes > 0);
  }

  /** Returns the disk that has `path` with the queued changes applied; undefined if no queue changes `path`. */
  expectedAt(path: string): MemoryDisk | undefined {
    return this.#trees.find(({ expected }) => `${path}/`.startsWith(`${expected.root}/`))?.expected.disk;
  }

  /** Implements `Platform.diskWriter`. */
  readonly diskWriter = (root: string): DiskWriter => {
    const { world, host, settings, disk, target, pool, clock } = this.options;
    const expected = new ExpectedFiles(disk, root, clock, (path) =>
      world.report(EXECUTED, `${host}: a sync of ${path} has overtaken its writes`),
    );
    let comparedAtMs = -Infinity;
    let queue: QueueProgress;
    const onBatch = (report: () => void): void => {
      if (queue.queuedBytes >= queue.bytesMax) world.mark('a write buffer was full');
      report();
      if (queue.written < queue.queued || world.time.nowMs() < comparedAtMs + COMPARE_EVERY_MS) return;
      comparedAtMs = world.time.nowMs();
      this.#compare(expected);
    };
    const writer =
      settings === undefined
        ? { ...sameThreadWriter(root, target, pool), stat: (path: string) => disk.stat(path) }
        : this.#createWriter(settings, onBatch);
    return {
      ...writer,
      onBlockingRead: (path) => world.report(NEVER_BLOCKS, new Error(`${host}: a read of ${path}`).stack ?? path),
      intercept: (queued, progress) => {
        queue = progress;
        const trees = [{ expected, queue }, ...this.#trees];
        this.#trees = trees.sort((left, right) => right.expected.root.length - left.expected.root.length);
        return expected.follow(queued);
      },
    };
  };

  /** `onBatch` is called after each batch, and must call `report` to pass the outcome to the queue. */
  #createWriter(settings: QueuedWrites, onBatch: (report: () => void) => void): DiskWriter {
    const { world, disk, target, pool, timers, random } = this.options;
    const latencyMs = (): number => settings.latencyMsMax * random.fraction() ** 3;
    const writer = createMemoryDiskWriter({ disk, target, pool, timers, random, latencyMs });
    return {
      ...writer,
      execute(take, done) {
        const startMs = world.time.nowMs();
        writer.execute(take, (outcome) => {
          if (world.time.nowMs() - startMs > settings.stallTimeoutMs) world.mark('a queued write was overdue');
          if (outcome.error?.isOutOfSpace === true) world.mark('a queued write ran out of space');
          else if (outcome.error?.code === 'EIO') world.mark('a queued write failed');
          onBatch(() => done(outcome));
        });
      },
    };
  }

  #compare(expected: ExpectedFiles): void {
    const { world, host, isCorrupted } = this.options;
    const path = expected.takeDifferences().find((each) => !isCorrupted(each));
    if (path === undefined) return;
    world.report(EXECUTED, `${host}: ${path} differs, although the queue is empty`);
  }
}
