import {
  MAX_RANGE_ENTRIES,
  StateStoreError,
  type StateEntry,
  type StateRange,
  type StateStore,
  type StateStores,
} from '../state-store';
import type { Timers } from '../timers';
import type { CrashMode } from './memory-directory';
import { MemoryStateTable } from './memory-state-table';
import { createSeededRandom, type SeededRandom } from './seeded-random';

export interface MemoryStateStoresOptions {
  /** If set, every call takes simulated time. Otherwise calls complete at once. */
  readonly timers?: Timers;
  /** Source of call latencies, and of the batches that survive a `tear` crash. */
  readonly random?: SeededRandom;
  /** How long a call takes, milliseconds; drawn uniformly. Needs `timers`. */
  readonly latencyMs?: { readonly min: number; readonly max: number };
}

/** The process incarnation that uses the stores until the next crash. */
interface StoreIncarnation {
  alive: boolean;
}

/** In-memory state stores that lose unflushed data in a simulated power failure. */
export class MemoryStateStores implements StateStores {
  readonly #tables = new Map<string, MemoryStateTable>();
  readonly #random: SeededRandom;
  #incarnation: StoreIncarnation = { alive: true };
  #locked = new Set<string>();
  #failuresLeft = 0;

  constructor(private readonly options: MemoryStateStoresOptions) {
    this.#random = options.random ?? createSeededRandom(0);
  }

  has(dir: string): Promise<boolean> {
    return Promise.resolve(this.#tables.has(dir));
  }

  async open(dir: string): Promise<StateStore> {
    if (this.#locked.has(dir)) throw new StateStoreError('LOCKED', dir, 'open');
    this.#locked.add(dir);
    const incarnation = this.#incarnation;
    const table = this.#tables.get(dir) ?? new MemoryStateTable();
    this.#tables.set(dir, table);
    await this.#simulateLatency(incarnation);
    return this.#store(dir, table, incarnation);
  }

  /**
   * Simulates a process crash or a power failure. Open stores become invalid, and in-flight calls never settle. A power
   * failure loses the unflushed batches; with `tear`, a random prefix of them survives.
   */
  crash(mode: CrashMode = 'lose-unsynced'): void {
    this.#incarnation.alive = false;
    this.#incarnation = { alive: true };
    this.#locked = new Set();
    for (const table of this.#tables.values()) table.crash(mode, this.#random);
  }

  /** Makes the next `times` writes or flushes fail with IO. */
  failWrites(times = 1): void {
    this.#failuresLeft = times;
  }

  /** Deletes a store that is not open, as if it had become unreadable. The next `open` finds it empty. */
  lose(dir: string): void {
    if (this.#locked.has(dir)) throw new StateStoreError('LOCKED', dir, 'lose');
    this.#tables.delete(dir);
  }

  #store(dir: string, table: MemoryStateTable, incarnation: StoreIncarnation): StateStore {
    let closed: Promise<void> | undefined;
    let failed = false;
    let queue: Promise<unknown> = Promise.resolve();
    const enqueue = <T>(run: () => T): Promise<T> => {
      const done = queue.then(() => this.#simulateLatency(incarnation)).then(run);
      queue = done.catch(() => undefined);
      return done;
    };
    const call = <T>(operation: string, run: () => T): Promise<T> =>
      closed === undefined ? enqueue(run) : Promise.reject(new StateStoreError('CLOSED', dir, operation));
    const change = (operation: string, run: () => void): Promise<void> =>
      call(operation, () => {
        if (this.#failuresLeft > 0) {
          this.#failuresLeft -= 1;
          failed = true;
        }
        if (failed) throw new StateStoreError('IO', dir, operation);
        run();
      });
    return {
      get: (key) => call('get', () => table.get(key)),
      range: (range) => call('range', () => rangeOf(table, range)),
      write: (batch) => change('write', () => table.write(batch)),
      flush: () => change('flush', () => table.flush()),
      close: () => (closed ??= enqueue(() => void this.#locked.delete(dir))),
    };
  }

  /** Waits for the simulated latency of one call, or forever if the process crashes first. */
  #simulateLatency(incarnation: StoreIncarnation): Promise<void> {
    const { timers, latencyMs: { min, max } = { min: 0, max: 0 } } = this.options;
    return new Promise((resolve) => {
      const finish = (): void => {
        if (incarnation.alive) resolve();
      };
      if (timers === undefined) finish();
      else timers.after(min + this.#random.fraction() * (max - min), finish);
    });
  }
}

function rangeOf(table: MemoryStateTable, { gte, lt, limit = MAX_RANGE_ENTRIES }: StateRange): readonly StateEntry[] {
  return table.range(gte, lt, Math.min(limit, MAX_RANGE_ENTRIES));
}

/** Creates empty in-memory state stores. */
export function createMemoryStateStores(options: MemoryStateStoresOptions = {}): MemoryStateStores {
  return new MemoryStateStores(options);
}
