import type { RequestOf, WatchableRead } from '../protocol/request';
import type { WatchEvent } from '../protocol/watch-event';

/** Maximum total path length in one setWatches request: far below the packet size limit, for any UTF-8 encoding. */
const PATH_CHARACTERS_MAX = 128 * 1024;

type Table = 'data' | 'exist' | 'child';

/** The watch tables whose watches each event type triggers. */
const ENDED_BY: Readonly<Record<WatchEvent['type'], readonly Table[]>> = {
  NodeCreated: ['data', 'exist'],
  NodeDataChanged: ['data', 'exist'],
  NodeDeleted: ['data', 'exist', 'child'],
  NodeChildrenChanged: ['child'],
};

/**
 * The watches that a client session has set and that have not fired. A server drops watches with the connection, so the
 * client re-registers them on the next one, with the last zxid it has seen.
 */
export class ClientWatches {
  readonly #paths: Readonly<Record<Table, Set<string>>> = { data: new Set(), exist: new Set(), child: new Set() };

  /** Records the watch set by a successful read. `isThere` is whether the znode exists. */
  add({ operation, path }: WatchableRead, isThere: boolean): void {
    if (operation === 'getChildren' || operation === 'getChildren2') this.#paths.child.add(path);
    else this.#paths[isThere ? 'data' : 'exist'].add(path);
  }

  /** Removes the watches that an event triggers. Returns false if there were none, as for a duplicate event. */
  tryFire({ type, path }: WatchEvent): boolean {
    return ENDED_BY[type].filter((table) => this.#paths[table].delete(path)).length > 0;
  }

  /** Returns the setWatches requests that re-register all watches. */
  requests(relativeZxid: number): readonly RequestOf<'setWatches'>[] {
    const requests: RequestOf<'setWatches'>[] = [];
    let characters = Infinity;
    let paths: Record<Table, string[]> = { data: [], exist: [], child: [] };
    for (const table of ['data', 'exist', 'child'] as const) {
      for (const path of this.#paths[table]) {
        if (characters + path.length > PATH_CHARACTERS_MAX) {
          [characters, paths] = [0, { data: [], exist: [], child: [] }];
          const lasting = { persistent: [], persistentRecursive: [] };
          requests.push({ operation: 'setWatches', relativeZxid: BigInt(relativeZxid), ...paths, ...lasting });
        }
        characters += path.length;
        paths[table].push(path);
      }
    }
    return requests;
  }
}
