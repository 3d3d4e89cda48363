import { DiskError, type Disk, type DiskWriter } from '@milena/platform';
import { UnwrittenRanges } from './unwritten-ranges';
import { FileCache } from './write-buffer';

/** What the handles of one file share about its use of the page cache. */
export interface CacheUse {
  misses: number;
  watchedUpTo: number;
  /** Sockets may still refer to the cached pages before this position. */
  sentUpTo: number;
}

/** The levels of directories whose entries are loaded: the root, and the partition directories in it. */
const LOADED_LEVELS = 2;

/** A file or a directory, as it will be once all queued changes are executed. */
export class TreeNode {
  size = 0;
  modifiedMs = 0;
  /** Why the node, or the entries of the directory, could not be loaded. */
  loadError: DiskError | undefined;
  /** The error of the file's last failed sync. */
  syncError: DiskError | undefined;
  readonly cache = new FileCache();
  cacheUse: CacheUse | undefined;
  readonly unwritten = new UnwrittenRanges();
  #parent: TreeNode | undefined;
  #isUnlinked = false;

  constructor(
    private name: string,
    /** Undefined for a file. */
    readonly entries: Map<string, TreeNode> | undefined,
  ) {}

  get path(): string {
    return this.#parent === undefined ? this.name : `${this.#parent.path}/${this.name}`;
  }

  /** Whether the node or a directory above it was removed. */
  get isRemoved(): boolean {
    return this.#isUnlinked || this.#parent?.isRemoved === true;
  }

  /** Puts the node into a directory, where it replaces any node of that name. */
  moveTo(parent: TreeNode, name: string): void {
    this.#parent?.entries?.delete(this.name);
    parent.entries?.get(name)?.unlink();
    parent.entries?.set(name, this);
    this.#parent = parent;
    this.name = name;
  }

  unlink(): void {
    this.#parent?.entries?.delete(this.name);
    this.#isUnlinked = true;
  }
}

/** The names, sizes and modification times in a directory tree, so that no query needs a system call. */
export class FileTree {
  readonly root: TreeNode;

  /** Loads the tree from the disk. Throws DiskError if the root cannot be listed. */
  constructor(
    private readonly source: Pick<Disk, 'list'> & Pick<DiskWriter, 'stat'>,
    private readonly rootPath: string,
  ) {
    this.root = new TreeNode(rootPath, new Map());
    this.#load(this.root, LOADED_LEVELS);
  }

  contains(path: string): boolean {
    return isWithin(path, this.rootPath);
  }

  /** Returns the names from the root down to `path`. */
  partsOf(path: string): readonly string[] {
    if (!this.contains(path)) throw new DiskError('EXDEV', path, `use outside ${this.rootPath}:`);
    return path
      .slice(this.rootPath.length)
      .split('/')
      .filter((part) => part !== '');
  }

  /** Throws DiskError if the way leads through a node that could not be loaded. */
  find(path: string): TreeNode | undefined {
    return this.#walk(this.partsOf(path));
  }

  /** Returns the directory of `path` and the name in it. Throws ENOENT if there is no such directory. */
  placeOf(path: string, operation: string): { readonly parent: TreeNode; readonly name: string } {
    const parts = this.partsOf(path);
    const parent = this.#walk(parts.slice(0, -1));
    const name = parts.at(-1);
    if (parent?.entries === undefined || name === undefined) throw new DiskError('ENOENT', path, operation);
    return { parent, name };
  }

  #walk(parts: readonly string[]): TreeNode | undefined {
    let node: TreeNode | undefined = this.root;
    for (const part of parts) {
      if (node?.loadError !== undefined) throw node.loadError;
      node = node?.entries?.get(part);
    }
    return node;
  }

  #load(dir: TreeNode, levels: number): void {
    const { path } = dir;
    for (const name of this.source.list(path)) {
      let node = new TreeNode(name, undefined);
      try {
        const { isDirectory, size, modifiedMs } = this.source.stat(`${path}/${name}`);
        if (isDirectory) node = new TreeNode(name, new Map());
        node.size = size;
        node.modifiedMs = modifiedMs;
        node.moveTo(dir, name);
        if (isDirectory && levels > 1) this.#load(node, levels - 1);
      } catch (error) {
        // The broker needs neither lost+found nor a stray directory, so only the use of such a node fails.
        if (!(error instanceof DiskError)) throw error;
        node.loadError = error;
        node.moveTo(dir, name);
      }
    }
  }
}

/** Whether `path` is `dir`, or below it. */
export function isWithin(path: string, dir: string): boolean {
  return path.startsWith(dir) && (path.length === dir.length || path[dir.length] === '/' || dir.endsWith('/'));
}
