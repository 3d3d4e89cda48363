import type { WatchEvent } from '@milena/zookeeper';
import type { World } from '../../world';
import type { Watched, ZnodeHistory } from './znode-history';

/** The SetWatches list in which a client keeps a watch. `exist` is for znodes that did not exist. */
export type WatchList = 'data' | 'exist' | 'child';

const WATCHED: Readonly<Record<WatchList, Watched>> = { data: 'znode', exist: 'znode', child: 'children' };
const LISTS: Readonly<Record<string, readonly WatchList[]>> = {
  NodeCreated: ['data', 'exist'],
  NodeDataChanged: ['data', 'exist'],
  NodeDeleted: ['data', 'exist', 'child'],
  NodeChildrenChanged: ['child'],
};

/**
 * Checks Z5: a watch fires once, for the first change after the read that set it, and before the client sees any state
 * as new as that change. This also holds if the client reconnects to another server.
 */
export class ArmedWatches {
  /** By list and path: the zxid after which a change must trigger the watch. */
  readonly #armed: Readonly<Record<WatchList, Map<string, number>>> = {
    data: new Map(),
    exist: new Map(),
    child: new Map(),
  };
  #isCatchingUp = false;

  constructor(
    private readonly world: World,
    private readonly history: ZnodeHistory,
    private readonly client: string,
  ) {}

  /** Records a watch that was set by a read at `zxid`. */
  arm(list: WatchList, path: string, zxid: number): void {
    this.#armed[list].set(path, zxid);
  }

  /** Returns the watches to send to a new server in SetWatches; undefined if there are none. */
  catchUp(): Record<WatchList, string[]> | undefined {
    const { data, exist, child } = this.#armed;
    if (data.size + exist.size + child.size === 0) return undefined;
    this.#isCatchingUp = true;
    return { data: [...data.keys()], exist: [...exist.keys()], child: [...child.keys()] };
  }

  /**
   * Records that SetWatches has completed. As in ZooKeeper, a znode that was created and deleted while the client was
   * disconnected triggers no event.
   */
  caughtUp(zxid: number): void {
    this.#isCatchingUp = false;
    for (const path of this.#armed.exist.keys()) {
      if (this.history.at(path, zxid) === undefined) this.#armed.exist.set(path, zxid);
    }
  }

  forget(): void {
    this.#isCatchingUp = false;
    for (const list of Object.values(this.#armed)) list.clear();
  }

  /** Checks a watch event that the client received. */
  checkEvent({ type, path }: WatchEvent): void {
    const lists = (LISTS[type] ?? []).filter((list) => this.#armed[list].has(path));
    const isTrue = lists.some((list) => this.#missed(list, path) !== undefined);
    for (const list of lists) this.#armed[list].delete(path);
    // A missed deletion triggers one event for each list that contains the path.
    if (isTrue || (this.#isCatchingUp && type === 'NodeDeleted')) return;
    const why = lists.length === 0 ? 'has no such watch' : 'had already seen that change';
    this.world.report('Z5 watches', `${this.client} received ${type} for ${path}, but ${why}`);
  }

  /** Checks that the client has received the watch events of all changes up to `zxid`, which it has now seen. */
  checkNoneMissed(zxid: number): void {
    for (const list of ['data', 'exist', 'child'] as const) {
      for (const [path, since] of this.#armed[list]) {
        const missed = this.#missed(list, path);
        if (missed === undefined || missed > zxid) continue;
        const text = `${this.client} saw zxid ${zxid}, but its ${list} watch on ${path} (set at ${since}) missed the change at ${missed}`;
        this.world.report('Z5 watches', text);
      }
    }
  }

  #missed(list: WatchList, path: string): number | undefined {
    const since = this.#armed[list].get(path);
    return since === undefined ? undefined : this.history.firstChange(WATCHED[list], path, since);
  }
}
