import { detachedBytes } from '@milena/bytes';
import { Map, Set } from 'immutable';
import { invariant } from '@milena/model';
import type { AclEntry, StoredZnode, ZookeeperSession } from './stored-znode';
import type { ZnodeRecord, ZookeeperSessionRecord } from './znode-records';
import { ZnodesEditor, type ZnodesContents } from './znodes-editor';

/** ZooKeeper's OPEN_ACL_UNSAFE: all permissions for everyone. */
const ANYONE: readonly AclEntry[] = [{ permissions: 31, scheme: 'world', id: 'anyone' }];

/**
 * The znodes and sessions of ZooKeeper clients. Immutable: every change returns a new image that shares the unchanged
 * parts. It applies changes as the log records them; the controller has already validated them.
 */
export class ZnodesImage {
  /** For use by `noZnodes` and the editing methods only. */
  constructor(private readonly contents: ZnodesContents) {}

  znode(path: string): StoredZnode | undefined {
    return this.contents.znodes.get(path);
  }

  /** Returns a znode that must exist. */
  existing(path: string): StoredZnode {
    const znode = this.znode(path);
    invariant(znode !== undefined, 'a metadata record must refer to an existing znode', { path });
    return znode;
  }

  /** All paths, in unspecified order. */
  paths(): Iterable<string> {
    return this.contents.znodes.keys();
  }

  get znodeCount(): number {
    return this.contents.znodes.size;
  }

  get ephemeralCount(): number {
    return this.contents.ephemeralCount;
  }

  /** Paths of containers and of znodes with a time to live. */
  get perishable(): Set<string> {
    return this.contents.perishable;
  }

  session(id: number): ZookeeperSession | undefined {
    return this.contents.sessions.get(id);
  }

  sessions(): Iterable<ZookeeperSession> {
    return this.contents.sessions.values();
  }

  get sessionCount(): number {
    return this.contents.sessions.size;
  }

  /** Approximate memory used by all znodes. */
  get sizeInBytes(): number {
    return this.contents.sizeInBytes;
  }

  /** Time of the newest transaction; 0 before the first. */
  get lastTimeMs(): number {
    return this.contents.lastTimeMs;
  }

  /** Whether both images share the same znode map object. Sessions are ignored. */
  hasZnodesOf(other: ZnodesImage): boolean {
    return this.contents.znodes === other.contents.znodes;
  }

  /** Begins a series of changes. This image stays as it is. */
  edit(): ZnodesEditor<ZnodesImage> {
    return new ZnodesEditor(this.contents, (contents) => new ZnodesImage(contents));
  }

  /** Returns an image in which the session is created, or moved to a new connection. */
  withSession(id: number, { timeoutMs, attachment, password }: ZookeeperSessionRecord): ZnodesImage {
    const known = this.session(id) ?? { ephemerals: Set<string>() };
    const secret = password === undefined ? {} : { password: detachedBytes(password) };
    const session = { ...known, ...secret, id, timeoutMs, attachment };
    return this.#with({ sessions: this.contents.sessions.set(id, session) });
  }

  /** Adds a znode from a snapshot; its parent must exist. The root comes first and replaces all built-in znodes. */
  loaded(record: ZnodeRecord): ZnodesImage {
    const editor = (record.path === '/' ? this.#with({ znodes: Map(), sizeInBytes: 0 }) : this).edit();
    editor.load(record);
    return editor.finish();
  }

  #with(change: Partial<ZnodesContents>): ZnodesImage {
    return new ZnodesImage({ ...this.contents, ...change });
  }
}

const BUILT_IN: Omit<ZnodeRecord, 'path'> = {
  type: 'ZnodeRecord',
  data: Buffer.alloc(0),
  acl: ANYONE,
  lifetime: {},
  czxid: 0,
  mzxid: 0,
  pzxid: 0,
  ctimeMs: 0,
  mtimeMs: 0,
  version: 0,
  aversion: 0,
  childrenCreated: 0,
};

/** The initial tree: the root, `/consumers` (offsets of Kafka's old consumers) and `/zookeeper/quota`. */
export const noZnodes: ZnodesImage = ['/', '/consumers', '/zookeeper', '/zookeeper/quota'].reduce(
  (image, path) => image.loaded({ ...BUILT_IN, path }),
  new ZnodesImage({
    znodes: Map(),
    sessions: Map(),
    perishable: Set(),
    ephemeralCount: 0,
    sizeInBytes: 0,
    lastTimeMs: 0,
  }),
);
