import { MalformedInput } from '@milena/bytes';
import type { ZnodeStat } from '@milena/zookeeper';

/** A znode read from ZooKeeper: path, data and stat. */
export interface FoundZnode {
  readonly path: string;
  readonly data: Buffer | undefined;
  readonly stat: Pick<ZnodeStat, 'czxid' | 'mzxid' | 'version'>;
}

/** Thrown when the data of a znode is not valid Kafka metadata. */
export class CorruptZnode extends Error {
  override readonly name = 'CorruptZnode';

  constructor(
    readonly path: string,
    reason: string,
  ) {
    super(`${path}: ${reason}`);
  }
}

/** The metadata znodes of a cluster, as read by a newly elected controller. */
export class ClusterZnodes {
  readonly #znodes = new Map<string, FoundZnode>();
  readonly #children = new Map<string, string[]>();

  constructor(znodes: Iterable<FoundZnode>) {
    for (const znode of znodes) {
      const slash = znode.path.lastIndexOf('/');
      const parent = znode.path.slice(0, slash);
      const name = znode.path.slice(slash + 1);
      const siblings = this.#children.get(parent);
      if (siblings === undefined) this.#children.set(parent, [name]);
      else siblings.push(name);
      this.#znodes.set(znode.path, znode);
    }
  }

  has(path: string): boolean {
    return this.#znodes.has(path);
  }

  find(path: string): FoundZnode | undefined {
    return this.#znodes.get(path);
  }

  children(path: string): readonly string[] {
    return this.#children.get(path) ?? [];
  }

  /** Yields the paths of a subtree, children before parents: the order in which they can be deleted. */
  *subtree(path: string): Iterable<string> {
    for (const name of this.children(path)) yield* this.subtree(`${path}/${name}`);
    if (this.has(path)) yield path;
  }
}

/** Parses the data of a znode with `read`. Rethrows `MalformedInput` as `CorruptZnode`. */
export function readZnode<T>({ path, data }: FoundZnode, read: (data: Buffer | undefined) => T): T {
  try {
    return read(data);
  } catch (thrown) {
    if (thrown instanceof MalformedInput) throw new CorruptZnode(path, thrown.message);
    throw thrown;
  }
}

/** Returns the result of `read`, or the `CorruptZnode` that it throws. For metadata that can be skipped. */
export function tryReadZnode<T>(read: () => T): T | CorruptZnode {
  try {
    return read();
  } catch (thrown) {
    if (thrown instanceof CorruptZnode) return thrown;
    throw thrown;
  }
}
