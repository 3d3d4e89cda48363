import type { Znode } from '../tree/znode';

/** A read-only znode derived from the metadata log, with access to its children. */
export interface ProjectedZnode extends Znode {
  child(name: string): ProjectedZnode | undefined;
}

/** Looks up a path under `root`. Returns undefined if the znode does not exist or the path is invalid. */
export function findZnode(root: ProjectedZnode, path: string): ProjectedZnode | undefined {
  if (path === '/') return root;
  if (!path.startsWith('/')) return undefined;
  let at: ProjectedZnode | undefined = root;
  let from = 1;
  while (at !== undefined && from <= path.length) {
    const slash = path.indexOf('/', from);
    const end = slash < 0 ? path.length : slash;
    at = at.child(path.slice(from, end));
    from = end + 1;
  }
  return at;
}
