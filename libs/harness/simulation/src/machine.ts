import {
  DiskError,
  FilePool,
  limitOpenFiles,
  noMeter,
  noTracer,
  type Disk,
  type Logger,
  type Platform,
} from '@milena/platform';
import {
  createMemoryDisk,
  createMemoryStateStores,
  createPausableTimers,
  createProcessTime,
  type CrashMode,
  type MemoryDisk,
  type MemoryStateStores,
  type NetworkProcess,
  type PausableTimers,
  type ProcessTime,
  memoryCompressor,
} from '@milena/platform/testing';
import { DiskCorruption } from './faults/disk-corruption';
import { DiskErrorInjector } from './faults/disk-error-injector';
import type { SyncedFile } from './faults/fault-action';
import { TRUE_CLOCK, type ClockError } from './faults/fault-mix';
import { ProcessWriters, type ProcessWritersOptions } from './process-writers';
import { ViolationFound } from './violation';
import { withMethods } from './with-methods';
import type { World } from './world';

/** Maximum number of files that a process keeps open, apart from brief uses. It is so low that files are reopened constantly. */
const OPEN_FILES_MAX = 3;

/** The platform and network of one incarnation of a process. Only the disk outlives the incarnation. */
export interface ProcessIncarnation {
  readonly platform: Platform;
  readonly network: NetworkProcess;
  /** False once the process has exited. */
  isAlive(): boolean;
}

/** Options of `Machine`. */
export interface MachineOptions {
  readonly world: World;
  readonly host: string;
  /** Bounds of the latency of one sync, in milliseconds. */
  readonly syncLatencyMs: { readonly min: number; readonly max: number };
  /** Bounds of the latency of one asynchronous read, in milliseconds. Default: none. */
  readonly readLatencyMs?: { readonly min: number; readonly max: number } | undefined;
  readonly logger: Logger;
  /** Offset and drift of the machine's clocks. Default: none. */
  readonly clockError?: ClockError;
  /** Starts a new incarnation of the machine's service. */
  start(incarnation: ProcessIncarnation): void;
  /** Called just before the file at `path` is renamed. */
  onRename?(path: string): void;
  /** Called just before the disk is corrupted. */
  onDecay?(): void;
}

/**
 * The simulated machine of one node: a persistent disk and one process that can crash, pause and restart. `SharedMachine` groups
 * those of several nodes that fail together.
 */
export class Machine {
  readonly disk: MemoryDisk;
  readonly stateStores: MemoryStateStores;
  /** Injects and tracks corruption of the disk. */
  readonly decay: DiskCorruption;
  readonly host: string;
  readonly #pausable: PausableTimers;
  readonly #diskErrors: DiskErrorInjector;
  #incarnation: { readonly time: ProcessTime; readonly network: NetworkProcess; alive: boolean } | undefined;
  #writers: ProcessWriters | undefined;
  /** The files in which `flipBits` has flipped bits. */
  readonly #flipped = new Set<string>();
  #incarnations = 0;
  #pausedUntil = 0;
  #jumpedMs = 0;
  #jumpedMsMax = 0;
  #onEffect: ((effect: string) => void) | undefined;
  #isInRepair = false;

  constructor(private readonly options: MachineOptions) {
    const { world, host, syncLatencyMs, readLatencyMs } = options;
    this.host = host;
    this.#pausable = createPausableTimers(world.time.timers);
    const { timers } = this.#pausable;
    this.disk = createMemoryDisk({
      clock: { wallMs: () => (this.#incarnation?.time ?? world.time).clock.wallMs() },
      timers,
      random: world.random.fork(`disk ${host}`),
      syncLatencyMs,
      readLatencyMs,
      onChange: (operation, path) => {
        this.#onEffect?.(operation);
        if (operation === 'fdatasync') this.#diskErrors.syncBegins(path);
        if (operation === 'rename') options.onRename?.(path);
        if (operation === 'rename' || operation === 'removeFile') this.decay.fileRemoved(path);
      },
    });
    this.stateStores = createMemoryStateStores({
      timers,
      random: world.random.fork(`state stores ${host}`),
      latencyMs: { min: 0, max: syncLatencyMs.min },
    });
    this.decay = new DiskCorruption(this, world, () => options.onDecay?.());
    this.#diskErrors = new DiskErrorInjector(this, world, this.decay);
    world.onSend((from) => {
      if (from === host) this.#onEffect?.('send');
    });
  }

  get isRunning(): boolean {
    return this.#incarnation !== undefined;
  }

  /** Whether the process is running and not paused. */
  get isAwake(): boolean {
    return this.#incarnation !== undefined && !this.#pausable.isPaused;
  }

  /** When the process was last resumed, in virtual milliseconds; 0 if it was never paused. */
  get wokenAtMs(): number {
    return this.#pausedUntil;
  }

  /** Virtual time in milliseconds at which the last pause or disk stall ended; the current time during a stall. */
  get worksSinceMs(): number {
    return Math.max(this.#pausedUntil, this.#diskErrors.syncsSinceMs);
  }

  /** The time of the machine's wall clock. */
  get wallMs(): number {
    return (this.#incarnation?.time ?? this.options.world.time).clock.wallMs();
  }

  /** A time that the machine's wall clock has not passed so far, if it has no `clockError`. */
  get latestWallMs(): number {
    return this.options.world.time.clock.wallMs() + this.#jumpedMsMax;
  }

  /** Whether a sync has failed in the current process. */
  get hasFailedSync(): boolean {
    return this.#diskErrors.hasFailedSync;
  }

  /**
   * Sets an observer that is called before each disk change and each sent message. A crash in it prevents that effect.
   */
  watchEffects(observer: ((effect: string) => void) | undefined): void {
    this.#onEffect = observer;
  }

  /** Starts the service. Does nothing if it is running, or if the disk is being repaired or needs replacement. */
  start(): void {
    if (this.#incarnation !== undefined || this.#isInRepair || this.decay.needsReplacement) return;
    const { world, host, logger } = this.options;
    const { rate, ...clockError } = this.options.clockError ?? TRUE_CLOCK;
    const wallOffsetMs = clockError.wallOffsetMs + this.#jumpedMs;
    this.#incarnations += 1;
    world.note(`start ${host}`);
    const time = createProcessTime({ clock: world.time.clock, timers: this.#pausable.timers, wallOffsetMs, rate });
    const incarnation = { time, network: world.network.join(host), alive: true };
    this.#incarnation = incarnation;
    const random = world.random.fork(`${host} life ${this.#incarnations}`);
    const { clock, timers } = time;
    const { stateStores } = this;
    const target = this.#diskOf(incarnation);
    const pool = new FilePool(OPEN_FILES_MAX);
    this.#writers = this.#createWriters({ clock, timers, target, pool, random: random.fork('writers') });
    const disks = { disk: limitOpenFiles(target, pool), diskWriter: this.#writers.diskWriter };
    const outputs = { logger, tracer: noTracer, meter: noMeter };
    const platform: Platform = {
      clock,
      timers,
      random,
      stateStores,
      compressor: memoryCompressor,
      ...disks,
      ...outputs,
    };
    this.options.start({ platform, network: incarnation.network, isAlive: () => incarnation.alive });
  }

  #createWriters(process: Pick<ProcessWritersOptions, 'clock' | 'timers' | 'target' | 'pool' | 'random'>) {
    const { world, host, logger } = this.options;
    const settings = world.queuedWrites;
    const isCorrupted = (path: string): boolean => this.#flipped.has(path) || this.decay.isChanged(path);
    return new ProcessWriters({ ...process, world, host, logger, settings, disk: this.disk, isCorrupted });
  }

  /**
   * Returns the disk on which a checker finds `path` as the running process sees it, with its queued changes applied.
   * `disk` has only what the kernel has.
   */
  filesAt(path: string): MemoryDisk {
    return this.#writers?.expectedAt(path) ?? this.disk;
  }

  /** Flips bits of one byte of a file, without the knowledge of the process. */
  flipBits(path: string, position: number, mask: number): void {
    this.#flipped.add(path);
    this.disk.flipBits(path, position, mask);
  }

  /** Returns the disk as one process sees it. It opens no file after the process has exited. */
  #diskOf(incarnation: { readonly alive: boolean }): Disk {
    const seen = this.#diskErrors.seenByProcess(this.disk);
    const open: Disk['open'] = (path, options) => {
      if (!incarnation.alive) throw new DiskError('EBADF', path, 'open');
      return seen.open(path, options);
    };
    return withMethods(seen, { open });
  }

  /** Simulates kill -9 (`keep`) or a power loss (the other modes). Does nothing if the machine is down. */
  crash(mode: CrashMode): void {
    const incarnation = this.#incarnation;
    if (incarnation === undefined) return;
    this.options.world.note(`crash ${this.host} ${mode}`);
    this.resume();
    if (this.#writers?.hasQueuedWrites === true) this.options.world.mark('a process ended with queued writes');
    this.#writers = undefined;
    this.#incarnation = undefined;
    incarnation.alive = false;
    incarnation.time.end();
    incarnation.network.crash();
    const diskMode = this.hasDroppedVolume ? 'prefix' : mode;
    this.disk.crash(diskMode);
    this.stateStores.crash(diskMode);
    this.#diskErrors.ended();
    this.decay.ended();
  }

  /** Powers the machine off, runs `work` and restarts it. Does nothing if a repair is already in progress. */
  async repair(work: () => Promise<void>): Promise<void> {
    if (this.#isInRepair) return;
    this.crash('lose-unsynced');
    this.#isInRepair = true;
    await work();
    this.#isInRepair = false;
    this.start();
  }

  /** Powers the machine off for good. Another machine may take its host name. */
  retire(): void {
    this.crash('lose-unsynced');
    this.#isInRepair = true;
  }

  /** Pauses the process (SIGSTOP): its connections stay open, and none of its code runs. */
  pause(): void {
    if (this.#incarnation === undefined || this.#pausable.isPaused) return;
    this.options.world.note(`pause ${this.host}`);
    this.#pausable.pause();
    this.options.world.network.pause(this.host);
  }

  /** Resumes the process (SIGCONT). */
  resume(): void {
    if (!this.#pausable.isPaused) return;
    this.options.world.note(`resume ${this.host}`);
    this.#pausedUntil = this.options.world.time.nowMs();
    this.#pausable.resume();
    this.options.world.network.resume(this.host);
  }

  /** Moves the machine's wall clock by `byMs`. */
  jumpClock(byMs: number): void {
    this.options.world.note(`jump the clock of ${this.host}`);
    this.#jumpedMs += byMs;
    this.#jumpedMsMax = Math.max(this.#jumpedMsMax, this.#jumpedMs);
    this.#incarnation?.time.jump(byMs);
  }

  /** Fails the next sync of a matching file. The process must exit unless it can do without the file. */
  failNextSync(file: SyncedFile): void {
    if (this.#incarnation !== undefined) this.#diskErrors.failNextSync(file);
  }

  /** Fails the next read of a matching file. The process must exit unless it can do without the data. */
  failNextRead(file: SyncedFile): void {
    if (this.#incarnation !== undefined) this.#diskErrors.failNextRead(file);
  }

  /** Fails the next write of a file whose path contains `pathIncludes`. The process may exit, and loses no page cache. */
  failNextWrite(pathIncludes: string): void {
    if (this.#incarnation !== undefined) this.#diskErrors.failNextWrite(pathIncludes);
  }

  /** Whether a write of `failNextWrite` has failed in the current process. */
  get hasFailedWrite(): boolean {
    return this.#diskErrors.hasFailedWrite;
  }

  /** Drops the volume under the running process. However the process ends, only a prefix of its unsynced data remains. */
  dropVolume(): void {
    if (this.#incarnation !== undefined) this.#diskErrors.dropVolume();
  }

  /** Whether the volume has dropped out under the current process. */
  get hasDroppedVolume(): boolean {
    return this.#diskErrors.hasDroppedVolume;
  }

  /** Stalls the disk: no queued change, sync or asynchronous read completes for `forMs`. */
  stallDisk(forMs: number): void {
    if (this.#incarnation !== undefined) this.#diskErrors.stall(forMs);
  }

  /** Virtual time in milliseconds at which `fillDisk` was last in effect. */
  get diskLastFullMs(): number {
    return this.#diskErrors.lastFullMs;
  }

  /** Leaves only `freeBytes` of free space. The process may exit only if its metadata log needs more than that. */
  fillDisk(freeBytes: number): void {
    if (this.#incarnation !== undefined) this.#diskErrors.fill(freeBytes);
  }

  /**
   * Handles a fatal error of the process. If an injected disk fault explains it, the machine restarts later. Any other
   * fatal error violates S4.
   */
  onFatalError({ isAlive }: Pick<ProcessIncarnation, 'isAlive'>, error: unknown): void {
    if (!isAlive() || error instanceof ViolationFound || this.#diskErrors.explains(error)) return;
    const what = error instanceof Error ? error.stack : String(error);
    this.options.world.report('S4 no fatal error', `${this.host}: ${what}`);
  }

  /** Ends pauses and disk errors. Corruption remains. */
  heal(): void {
    this.resume();
    this.#diskErrors.heal();
  }
}
