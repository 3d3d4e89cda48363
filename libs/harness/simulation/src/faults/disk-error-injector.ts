import { DiskError, type Disk } from '@milena/platform';
import type { SeededRandom } from '@milena/platform/testing';
import type { DiskCorruption } from './disk-corruption';
import type { SyncedFile } from './fault-action';
import type { DiskFaultTarget } from './disk-fault-target';
import { withFiles } from '../with-methods';
import type { World } from '../world';

const DOWN_MS_MAX = 2000;
/** A writer thread reports a failed write after its latency, by when the disk may have space again. */
const REPORT_DELAY_MS_MAX = 10;
const METADATA_DIRECTORY = '/data/__cluster_metadata-0';
const VOLUME_OPERATIONS = ['pwrite', 'truncate', 'fdatasync', 'fsyncDirectory', 'rename', 'removeFile'] as const;

/** A broker had no free space for what it must write during log recovery. */
export class NoSpaceForRecovery extends Error {
  override readonly name = 'NoSpaceForRecovery';
}

/**
 * Injects disk errors into a machine: failed writes, syncs and reads, stalls and a full disk. A process that gets such an error
 * must exit; it is restarted later.
 */
export class DiskErrorInjector {
  readonly #random: SeededRandom;
  #isFull = false;
  #hasDroppedVolume = false;
  #hasFailedWrite = false;
  /** The path whose sync failed in the current process. */
  #failedPath: string | undefined;
  /** The path whose sync failed, set only once the process has received the error. */
  #reportedPath: string | undefined;
  /** The next read of a file whose path contains this string fails. */
  #failsRead: string | undefined;
  /** The path whose read failed in the current process. */
  #unread: string | undefined;
  #fills = 0;
  #isStalled = false;
  #stalledUntil = 0;
  #fullUntil = -Infinity;
  #stalls = 0;

  constructor(
    private readonly machine: DiskFaultTarget,
    private readonly world: World,
    private readonly decay: DiskCorruption,
  ) {
    this.#random = world.random.fork(`disk trouble ${machine.host}`);
  }

  /** Wraps the disk with the faults that the process sees. Checkers read the underlying disk, without them. */
  seenByProcess(disk: Disk): Disk {
    return withFiles(disk, (file) => ({
      ...file,
      fdatasync: () =>
        file.fdatasync().catch((error: unknown) => {
          // Only from the next event on: another sync may be in flight.
          this.world.time.timers.after(0, () => (this.#reportedPath = this.#failedPath));
          throw error;
        }),
      read: async (target, position) => {
        this.#failRead(file.path);
        return this.decay.readInThread(file, target, position);
      },
      peek: (target, position) => {
        this.#failRead(file.path);
        return this.decay.read(file, target, position);
      },
      pread: (target, position) => {
        this.#failRead(file.path);
        return this.decay.read(file, target, position);
      },
    }));
  }

  failNextSync(file: SyncedFile): void {
    this.machine.disk.fail({
      ...(file === 'directory'
        ? { operation: 'fsyncDirectory', pathIncludes: METADATA_DIRECTORY }
        : { operation: 'fdatasync', pathIncludes: file }),
      code: 'EIO',
      times: 1,
      onFired: (path) => this.#syncFailed(path),
    });
  }

  failNextWrite(pathIncludes: string): void {
    const onFired = (): void => void (this.#hasFailedWrite = true);
    this.machine.disk.fail({ operation: 'pwrite', pathIncludes, code: 'EIO', times: 1, onFired });
  }

  /** Whether a write of `failNextWrite` has failed in the current process. */
  get hasFailedWrite(): boolean {
    return this.#hasFailedWrite;
  }

  /** Fails every write and sync until the process ends, as a file system does after its device has dropped out. */
  dropVolume(): void {
    this.world.note(`drop the volume of ${this.machine.host}`);
    this.#hasDroppedVolume = true;
    for (const operation of VOLUME_OPERATIONS) this.machine.disk.fail({ operation, code: 'EIO' });
  }

  /** Whether the volume has dropped out under the current process, so that its unsynced data is lost. */
  get hasDroppedVolume(): boolean {
    return this.#hasDroppedVolume;
  }

  /** Whether a sync has failed in the current process. */
  get hasFailedSync(): boolean {
    return this.#failedPath !== undefined;
  }

  failNextRead(file: SyncedFile): void {
    this.#failsRead = file;
  }

  stall(forMs: number): void {
    const { disk } = this.machine;
    this.world.note(`stall the disk of ${this.machine.host}`);
    disk.stall();
    this.#isStalled = true;
    this.#stalls += 1;
    const stall = this.#stalls;
    this.world.time.timers.after(forMs, () => {
      if (stall === this.#stalls) this.#unstall();
    });
  }

  /** Virtual time in milliseconds since which the disk has not been stalled; the current time during a stall. */
  get syncsSinceMs(): number {
    return this.#isStalled ? this.world.time.nowMs() : this.#stalledUntil;
  }

  /** Virtual time in milliseconds at which the disk was last full. */
  get lastFullMs(): number {
    return this.#isFull ? this.world.time.nowMs() : this.#fullUntil;
  }

  fill(freeBytes: number): void {
    const { disk } = this.machine;
    disk.setCapacity(disk.usedBytes() + freeBytes);
    this.#isFull = true;
    this.#fills += 1;
    const fill = this.#fills;
    this.world.time.timers.after(DOWN_MS_MAX, () => {
      if (fill === this.#fills) this.#freeSpace();
    });
  }

  /** Whether an injected disk fault explains a fatal error. If so, crashes the machine and restarts it later. */
  explains(error: unknown): boolean {
    const cause = this.#causeOf(error);
    if (cause === undefined && !this.decay.explains(error)) return false;
    if (cause !== undefined) this.world.mark(`a process ended for ${cause}`);
    this.world.logger.info('process exited after an injected disk fault', {
      host: this.machine.host,
      cause,
      error,
    });
    // After a disk error an operator reboots the machine, because its page cache cannot be trusted.
    this.machine.crash(cause === 'no space' || cause === 'failed write' ? 'keep' : 'lose-unsynced');
    this.world.time.timers.after(this.#random.below(DOWN_MS_MAX), () => this.machine.start());
    return true;
  }

  /** Returns the injected fault that caused `error`, if any. */
  #causeOf(error: unknown): 'failed sync' | 'failed read' | 'failed write' | 'no space' | undefined {
    if (this.#failedPath !== undefined || this.#hasDroppedVolume) return 'failed sync';
    if (this.#unread !== undefined && error instanceof DiskError && error.path === this.#unread) return 'failed read';
    if (this.#hasFailedWrite) return 'failed write';
    // A full disk is fatal only for the metadata log, which voters and observers need in full, and for log recovery
    // that must rebuild an index.
    const isMetadata = error instanceof DiskError && error.isOutOfSpace && error.path.startsWith(METADATA_DIRECTORY);
    const wasFull = this.world.time.nowMs() - this.lastFullMs <= REPORT_DELAY_MS_MAX;
    return wasFull && (isMetadata || error instanceof NoSpaceForRecovery) ? 'no space' : undefined;
  }

  /** Clears the faults of a process that has exited. */
  ended(): void {
    this.machine.disk.clearFaults();
    this.#hasDroppedVolume = false;
    this.#hasFailedWrite = false;
    this.#failedPath = undefined;
    this.#reportedPath = undefined;
    this.#failsRead = undefined;
    this.#unread = undefined;
  }

  heal(): void {
    this.machine.disk.clearFaults();
    this.#failsRead = undefined;
    this.#unstall();
    this.#freeSpace();
  }

  #unstall(): void {
    if (!this.#isStalled) return;
    this.world.note(`unstall the disk of ${this.machine.host}`);
    this.#isStalled = false;
    this.#stalledUntil = this.world.time.nowMs();
    this.machine.disk.unstall();
  }

  #freeSpace(): void {
    this.machine.disk.setCapacity(Infinity);
    this.#fullUntil = this.lastFullMs;
    this.#isFull = false;
  }

  /** Checks D1 when a sync of `path` starts: a failed sync is never retried. */
  syncBegins(path: string): void {
    if (path === this.#reportedPath) {
      this.world.report('D1 failed sync stops the process', `${this.machine.host} syncs ${path} again after a failure`);
    }
  }

  #failRead(path: string): void {
    if (this.#failsRead === undefined || !path.includes(this.#failsRead)) return;
    this.world.note(`read fails ${this.machine.host}`);
    this.#failsRead = undefined;
    this.#unread = path;
    throw new DiskError('EIO', path, 'pread');
  }

  #syncFailed(path: string): void {
    this.world.note(`sync fails ${this.machine.host}`);
    this.#failedPath = path;
  }
}
