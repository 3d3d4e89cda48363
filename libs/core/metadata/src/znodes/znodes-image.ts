import { keptBytes } from '@milena/bytes';
import { Map, Set } from 'immutable';
import { invariant } from '@milena/model';
import type { AclEntry, StoredZnode, ZookeeperSession } from './stored-znode';
import type { ZnodeRecord, ZookeeperSessionRecord } from './znode-records';
import { ZnodesEditor, type ZnodesContents } from './znodes-editor';

/** Whom ZooKeeper lets do everything. */
const ANYONE: readonly AclEntry[] = [{ permissions: 31, scheme: 'world', id: 'anyone' }];

/**
 * The znodes that ZooKeeper clients made, and the clients' sessions. Immutable: every change gives another image that shares
 * all else. Changes are carried out as the log says them; whether they may be made was decided before.
 */
export class ZnodesImage {
  /** Made by `noZnodes` and by changes only. */
  constructor(private readonly contents: ZnodesContents) {}

  znode(path: string): StoredZnode | undefined {
    return this.contents.znodes.get(path);
  }

  /** A znode that is there. */
  existing(path: string): StoredZnode {
    const znode = this.znode(path);
    invariant(znode !== undefined, 'record names a znode that is not there', { path });
    return znode;
  }

  /** All paths, in no order a caller may rely on. */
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

  /** What all znodes take, roughly. */
  get sizeInBytes(): number {
    return this.contents.sizeInBytes;
  }

  /** Time of the newest transaction; 0 before the first. */
  get lastTimeMs(): number {
    return this.contents.lastTimeMs;
  }

  /** Whether the znodes are the very same, whatever became of sessions. */
  hasZnodesOf(other: ZnodesImage): boolean {
    return this.contents.znodes === other.contents.znodes;
  }

  /** Begins a series of changes. This image stays as it is. */
  edit(): ZnodesEditor<ZnodesImage> {
    return new ZnodesEditor(this.contents, (contents) => new ZnodesImage(contents));
  }

  /** A session begins, or another connection carries it. */
  withSession(id: number, { timeoutMs, attachment, password }: ZookeeperSessionRecord): ZnodesImage {
    const known = this.session(id) ?? { ephemerals: Set<string>() };
    const secret = password === undefined ? {} : { password: keptBytes(password) };
    const session = { ...known, ...secret, id, timeoutMs, attachment };
    return this.#with({ sessions: this.contents.sessions.set(id, session) });
  }

  /** Takes in a znode of a snapshot, whose parent is there. The root comes first, and with it all that is there by itself goes. */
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
  ...{ czxid: 0, mzxid: 0, pzxid: 0, ctimeMs: 0, mtimeMs: 0, version: 0, aversion: 0, childrenCreated: 0 },
};

/** What there is before any client came: the root, where Kafka's old consumers kept offsets, and where quotas are set. */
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
