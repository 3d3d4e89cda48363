import { DiskError, type Disk, type DiskFile, type DiskLock, type Timers } from '@milena/platform';

/**
 * One incarnation of a node that shares its thread with other nodes. Ending it simulates killing a process: its timers
 * never fire, its files are closed, its locks are released, and any of its code that still runs cannot access the disk.
 */
export class NodeIncarnation {
  #isOver = false;
  readonly #held = new Set<() => void>();

  get isOver(): boolean {
    return this.#isOver;
  }

  timers(timers: Timers): Timers {
    return {
      pauseGrace: timers.pauseGrace,
      after: (delayMs, run) => {
        if (this.#isOver) return { cancel() {} };
        const cancel = this.#hold(() => timer.cancel());
        const timer = timers.after(delayMs, () => {
          cancel();
          run();
        });
        return { cancel };
      },
    };
  }

  /**
   * Wraps a disk so that it becomes inaccessible when this incarnation ends. `changes` overrides methods of the disk.
   */
  disk(disk: Disk, changes: Partial<Disk>): Disk {
    return this.#guardAgainstUseAfterEnd(disk, {
      ...changes,
      open: (path, options): DiskFile => {
        const file = disk.open(path, options);
        return this.#guardAgainstUseAfterEnd(file, { close: this.#hold(() => file.close()) });
      },
      lock: (path): DiskLock | undefined => {
        const lock = disk.lock(path);
        return lock && { release: this.#hold(() => lock.release()) };
      },
    });
  }

  end(): void {
    this.#isOver = true;
    for (const release of this.#held) release();
  }

  /**
   * Registers a resource to release when the incarnation ends. Returns an idempotent function that releases it earlier.
   */
  #hold(release: () => void): () => void {
    const once = (): void => {
      if (this.#held.delete(once)) release();
    };
    this.#held.add(once);
    return once;
  }

  #guardAgainstUseAfterEnd<Port extends object>(port: Port, changes: Partial<Port>): Port {
    const get = (_: Port, name: string | symbol): unknown => {
      const member: unknown = Reflect.get(changes, name) ?? Reflect.get(port, name);
      if (typeof member !== 'function' || name === 'close') return member;
      return (...args: unknown[]): unknown => {
        if (this.#isOver) throw new DiskError('EIO', 'of a node that was killed', String(name));
        const outcome: unknown = Reflect.apply(member, port, args);
        return outcome instanceof Promise
          ? outcome.finally(() => this.#isOver && new Promise(() => undefined))
          : outcome;
      };
    };
    return new Proxy(port, { get });
  }
}
