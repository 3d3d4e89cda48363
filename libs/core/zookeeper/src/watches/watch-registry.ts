import type { WatchSelection } from '../protocol/request';
import type { WatchEvent } from '../protocol/watch-event';
import { parentPath, type ZnodeEvent } from '@milena/metadata';
import { WatchTable } from './watch-table';

/**
 * Kinds of watches:
 * - `data`: one-time; fires when the znode is created, changed or deleted.
 * - `child`: one-time; fires when its children change.
 * - `persistent`: both of these, and stays registered.
 * - `recursive`: stays registered, covers the entire subtree, and never reports NodeChildrenChanged.
 */
export type WatchKind = 'data' | 'child' | 'persistent' | 'recursive';

/** Memory limits of a watch registry, in bytes: the paths plus a fixed overhead per watch. */
export interface WatchLimits {
  readonly watcherBytesMax: number;
  readonly totalBytesMax: number;
}

export type DeliverEvent<Watcher> = (watcher: Watcher, event: WatchEvent) => void;

/** Measured memory overhead of one watch, excluding its path. */
const WATCH_BYTES = 208;

/** The watches of all clients of a server. Delivery is deterministic: watchers are notified in registration order. */
export class WatchRegistry<Watcher> {
  readonly #tables: Readonly<Record<WatchKind, WatchTable<Watcher>>> = {
    data: new WatchTable(),
    child: new WatchTable(),
    persistent: new WatchTable(),
    recursive: new WatchTable(),
  };
  readonly #bytes = new Map<Watcher, number>();
  #totalBytes = 0;

  constructor(private readonly limits: WatchLimits) {}

  get count(): number {
    return Object.values(this.#tables).reduce((sum, table) => sum + table.count, 0);
  }

  /** Number of paths that have a watch of any kind. */
  get pathCount(): number {
    const tables = Object.values(this.#tables).sort((left, right) => right.byPath.size - left.byPath.size);
    let count = tables[0]?.byPath.size ?? 0;
    for (let index = 1; index < tables.length; index += 1) {
      const larger = tables.slice(0, index);
      for (const path of tables[index]?.byPath.keys() ?? []) {
        if (!larger.some(({ byPath }) => byPath.has(path))) count += 1;
      }
    }
    return count;
  }

  get watcherCount(): number {
    return this.#bytes.size;
  }

  /** Lazily lists each watched path with its watchers; a watcher appears once, however many kinds of watches it has there. */
  *byPath(): Iterable<readonly [string, Iterable<Watcher>]> {
    const tables = Object.values(this.#tables);
    for (const path of distinct(tables.map(({ byPath }) => byPath.keys()))) {
      yield [path, distinct(tables.map((table) => table.watchers(path)))];
    }
  }

  /** Lazily lists each watcher with the paths that it watches. */
  *byWatcher(): Iterable<readonly [Watcher, Iterable<string>]> {
    const tables = Object.values(this.#tables);
    for (const watcher of this.#bytes.keys()) yield [watcher, distinct(tables.map((table) => table.paths(watcher)))];
  }

  /** Lazily lists every watch. The registry may change between two steps. */
  *all(): Iterable<{ readonly path: string; readonly kind: WatchKind; readonly watcher: Watcher }> {
    for (const kind of kindsOf('any')) {
      for (const [path, watchers] of this.#tables[kind].byPath)
        for (const watcher of watchers) yield { path, kind, watcher };
    }
  }

  /** Registers a watch, unless it already exists. Returns false if it would exceed a memory limit. */
  tryAdd(watcher: Watcher, kind: WatchKind, path: string): boolean {
    const table = this.#tables[kind];
    if (table.has(watcher, path)) return true;
    const bytes = cost(path);
    const held = this.#bytes.get(watcher) ?? 0;
    if (held + bytes > this.limits.watcherBytesMax || this.#totalBytes + bytes > this.limits.totalBytesMax)
      return false;
    table.add(watcher, path);
    this.#charge(watcher, bytes);
    return true;
  }

  /** Whether a watcher has a watch of the selected type on a path. */
  has(watcher: Watcher, path: string, selection: WatchSelection): boolean {
    return kindsOf(selection).some((kind) => this.#tables[kind].has(watcher, path));
  }

  /** Removes a watcher's watches of the selected type on a path. Returns false if there were none. */
  remove(watcher: Watcher, path: string, selection: WatchSelection): boolean {
    let removed = false;
    for (const kind of kindsOf(selection)) {
      if (!this.#tables[kind].remove(watcher, path)) continue;
      this.#charge(watcher, -cost(path));
      removed = true;
    }
    return removed;
  }

  /** Removes the watches of a watcher, at most `countMax` of them. Returns whether none is left. */
  forget(watcher: Watcher, countMax = Infinity): boolean {
    let count = 0;
    for (const table of Object.values(this.#tables)) {
      for (const path of table.paths(watcher)) {
        if (count === countMax) return false;
        count += 1;
        table.remove(watcher, path);
        this.#charge(watcher, -cost(path));
      }
    }
    return true;
  }

  /**
   * Notifies the watchers of a change, at most once per watcher and path, and removes the one-time watches that fired.
   * A watcher for which `isHidden` holds gets no event, and keeps its watches.
   */
  fire({ type, path }: ZnodeEvent, deliver: DeliverEvent<Watcher>, isHidden?: (watcher: Watcher) => boolean): void {
    const notified = new Set<Watcher>(this.#take('data', path, isHidden));
    if (type === 'NodeDeleted') for (const watcher of this.#take('child', path, isHidden)) notified.add(watcher);
    this.#addLasting(notified, path);
    for (const watcher of notified) if (isHidden?.(watcher) !== true) deliver(watcher, { type, path });
    const parent = type === 'NodeDataChanged' ? undefined : parentPath(path);
    if (parent !== undefined) this.fireChildren(parent, deliver, isHidden);
  }

  /** Like `fire`, for a change of the list of a znode's children. */
  fireChildren(path: string, deliver: DeliverEvent<Watcher>, isHidden?: (watcher: Watcher) => boolean): void {
    const notified = new Set<Watcher>(this.#take('child', path, isHidden));
    for (const watcher of this.#tables.persistent.watchers(path)) notified.add(watcher);
    for (const watcher of notified)
      if (isHidden?.(watcher) !== true) deliver(watcher, { type: 'NodeChildrenChanged', path });
  }

  #addLasting(notified: Set<Watcher>, path: string): void {
    const { persistent, recursive } = this.#tables;
    for (const watcher of persistent.watchers(path)) notified.add(watcher);
    if (recursive.count === 0) return;
    for (let at: string | undefined = path; at !== undefined; at = parentPath(at)) {
      for (const watcher of recursive.watchers(at)) notified.add(watcher);
    }
  }

  #take(kind: 'data' | 'child', path: string, isKept: ((watcher: Watcher) => boolean) | undefined): readonly Watcher[] {
    const watchers = this.#tables[kind].take(path, isKept);
    for (const watcher of watchers) this.#charge(watcher, -cost(path));
    return watchers;
  }

  #charge(watcher: Watcher, bytes: number): void {
    this.#totalBytes += bytes;
    const held = (this.#bytes.get(watcher) ?? 0) + bytes;
    if (held === 0) this.#bytes.delete(watcher);
    else this.#bytes.set(watcher, held);
  }
}

function* distinct<Item>(lists: readonly Iterable<Item>[]): Iterable<Item> {
  const seen = new Set<Item>();
  for (const list of lists) {
    for (const item of list) {
      if (seen.has(item)) continue;
      seen.add(item);
      yield item;
    }
  }
}

function kindsOf(selection: WatchSelection): readonly WatchKind[] {
  switch (selection) {
    case 'data':
      return ['data'];
    case 'children':
      return ['child'];
    case 'persistent':
    case 'recursive':
      return [selection];
    case 'any':
      return ['data', 'child', 'persistent', 'recursive'];
  }
}

function cost(path: string): number {
  return WATCH_BYTES + 2 * path.length;
}
