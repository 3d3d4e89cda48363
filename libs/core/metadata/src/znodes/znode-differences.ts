import type { ZnodeEvent } from './stored-znode';
import type { ZnodesImage } from './znodes-image';

/**
 * The net znode events between two images, which watchers need to see. Deletions come first, children before parents;
 * then creations, parents before children; then data changes.
 */
export function znodeDifferences(before: ZnodesImage, after: ZnodesImage): readonly ZnodeEvent[] {
  if (after.hasZnodesOf(before)) return [];
  const deleted: string[] = [];
  const created: string[] = [];
  const changed: string[] = [];
  for (const path of before.paths()) {
    const one = before.znode(path);
    const other = after.znode(path);
    if (one === other) continue;
    if (one?.czxid !== other?.czxid) deleted.push(path);
    else if (one?.mzxid !== other?.mzxid) changed.push(path);
  }
  for (const path of after.paths()) if (before.znode(path)?.czxid !== after.znode(path)?.czxid) created.push(path);
  return [
    ...deleted
      .sort()
      .reverse()
      .map((path): ZnodeEvent => ({ type: 'NodeDeleted', path })),
    ...created.sort().map((path): ZnodeEvent => ({ type: 'NodeCreated', path })),
    ...changed.sort().map((path): ZnodeEvent => ({ type: 'NodeDataChanged', path })),
  ];
}
