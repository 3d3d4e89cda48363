/** The watches of one kind, indexed by path and by watcher. */
export class WatchTable<Watcher> {
  readonly #byPath = new Map<string, Set<Watcher>>();
  readonly #byWatcher = new Map<Watcher, Set<string>>();
  #count = 0;

  get count(): number {
    return this.#count;
  }

  /** The watchers of each path. */
  get byPath(): ReadonlyMap<string, ReadonlySet<Watcher>> {
    return this.#byPath;
  }

  has(watcher: Watcher, path: string): boolean {
    return this.#byWatcher.get(watcher)?.has(path) === true;
  }

  /** Returns the watchers of a path in registration order. */
  watchers(path: string): Iterable<Watcher> {
    return this.#byPath.get(path) ?? [];
  }

  /** The paths that a watcher watches. */
  paths(watcher: Watcher): Iterable<string> {
    return this.#byWatcher.get(watcher) ?? [];
  }

  /** Adds a watch, which must not exist yet. */
  add(watcher: Watcher, path: string): void {
    const watchers = this.#byPath.get(path) ?? new Set();
    this.#byPath.set(path, watchers.add(watcher));
    const paths = this.#byWatcher.get(watcher) ?? new Set();
    this.#byWatcher.set(watcher, paths.add(path));
    this.#count += 1;
  }

  /** Removes a watch. Returns false if it does not exist. */
  remove(watcher: Watcher, path: string): boolean {
    const paths = this.#byWatcher.get(watcher);
    if (paths?.delete(path) !== true) return false;
    if (paths.size === 0) this.#byWatcher.delete(watcher);
    const watchers = this.#byPath.get(path);
    watchers?.delete(watcher);
    if (watchers?.size === 0) this.#byPath.delete(path);
    this.#count -= 1;
    return true;
  }

  /** Removes the watches on a path, except those for which `isKept` holds, and returns their watchers. */
  take(path: string, isKept: ((watcher: Watcher) => boolean) | undefined): readonly Watcher[] {
    const all = [...this.watchers(path)];
    const watchers = isKept === undefined ? all : all.filter((watcher) => !isKept(watcher));
    for (const watcher of watchers) this.remove(watcher, path);
    return watchers;
  }
}
