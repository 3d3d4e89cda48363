import type { SetWatchesRequest } from '../protocol/request';
import type { WatchEvent } from '../protocol/watch-event';
import type { ZnodeTree } from '../tree/znode';
import type { WatchKind } from './watch-registry';

/** Result of restoring a client's watches after a reconnect. */
export interface CaughtUpWatches {
  /** Events of the watches that would have fired since the client's last zxid. */
  readonly missed: readonly WatchEvent[];
  /** Watches that have not fired and must be registered. */
  readonly armed: readonly { readonly kind: WatchKind; readonly path: string }[];
}

/**
 * Checks each watch of a setWatches request against the changes since `relativeZxid`. A znode that was deleted, changed
 * or created produces an event. As in ZooKeeper, persistent watches are re-registered without reporting missed events.
 */
export function catchUpWatches(tree: ZnodeTree, request: SetWatchesRequest): CaughtUpWatches {
  const missed: WatchEvent[] = [];
  const armed: { kind: WatchKind; path: string }[] = [];
  const since = request.relativeZxid;
  for (const path of request.data) {
    const znode = tree.find(path);
    if (znode === undefined) missed.push({ type: 'NodeDeleted', path });
    else if (znode.history.modified.zxid > since) missed.push({ type: 'NodeDataChanged', path });
    else armed.push({ kind: 'data', path });
  }
  for (const path of request.exist) {
    if (tree.find(path) === undefined) armed.push({ kind: 'data', path });
    else missed.push({ type: 'NodeCreated', path });
  }
  for (const path of request.child) {
    const znode = tree.find(path);
    if (znode === undefined) missed.push({ type: 'NodeDeleted', path });
    else if (znode.history.pzxid > since) missed.push({ type: 'NodeChildrenChanged', path });
    else armed.push({ kind: 'child', path });
  }
  for (const path of request.persistent) armed.push({ kind: 'persistent', path });
  for (const path of request.persistentRecursive) armed.push({ kind: 'recursive', path });
  return { missed, armed };
}
