import { detachedBytes } from '@milena/bytes';
import { invariant, runAtOnce, type Steps } from '@milena/model';
import type { Map as PersistentMap, Set as PersistentSet } from 'immutable';
import { noChildren } from './child-names';
import { parentPath, znodeName, type StoredZnode, type ZnodeEvent, type ZookeeperSession } from './stored-znode';
import type { ZnodeChange, ZnodeRecord } from './znode-records';

/** The zxid and time of a znode change. */
export interface ZnodeMoment {
  /** Offset of the record plus one. */
  readonly zxid: number;
  /** Milliseconds since the Unix epoch. */
  readonly timeMs: number;
}

/** The state of a `ZnodesImage`. */
export interface ZnodesContents {
  readonly znodes: PersistentMap<string, StoredZnode>;
  readonly sessions: PersistentMap<number, ZookeeperSession>;
  /** Paths of container znodes and of znodes with a time to live. */
  readonly perishable: PersistentSet<string>;
  readonly ephemeralCount: number;
  readonly sizeInBytes: number;
  readonly lastTimeMs: number;
}

/** Looks znodes up by path, in an image or in an editor. */
export type ZnodeLookup = Pick<ZnodesEditor<unknown>, 'znode' | 'existing'>;

type MutableZnode = { -readonly [Key in keyof StoredZnode]: StoredZnode[Key] };

/** The editor's own copy of a znode. */
interface EditedZnode {
  readonly path: string;
  readonly znode: MutableZnode;
  /** Set at first use, so that later changes reach the ancestors without a lookup. */
  parent: EditedZnode | undefined;
}

/** Znodes that are changed in one step of a large transaction. */
export const ZNODES_PER_STEP = 500;
/** Approximate memory of a znode with one ACL entry, without its path and data. */
const ZNODE_BYTES = 400;
/** Approximate memory of each further ACL entry, without its scheme and id. */
const ACL_ENTRY_BYTES = 100;

/**
 * Applies many changes to an image, which itself stays unchanged. The editor copies each affected znode once and then changes
 * the copy in place, so a multi does not copy the ancestors of a znode for each operation. A znode that the editor returns is
 * valid until the next change. A change that does not fit the tree is a broken invariant.
 */
export class ZnodesEditor<Image> {
  /** Time of the newest transaction, in ms since 1970. */
  lastTimeMs: number;
  /** Null marks a deleted znode. */
  readonly #edited = new Map<string, EditedZnode | null>();
  /** The ephemeral znodes of the sessions for which they changed, as mutable sets. */
  readonly #ephemerals = new Map<number, PersistentSet<string>>();
  #sessions: ZnodesContents['sessions'];
  #perishable: ZnodesContents['perishable'];
  #ephemeralCount: number;
  #sizeInBytes: number;

  constructor(
    private readonly base: ZnodesContents,
    private readonly toImage: (contents: ZnodesContents) => Image,
  ) {
    this.lastTimeMs = base.lastTimeMs;
    this.#sessions = base.sessions;
    this.#perishable = base.perishable;
    this.#ephemeralCount = base.ephemeralCount;
    this.#sizeInBytes = base.sizeInBytes;
  }

  /** Approximate memory of all znodes. */
  get sizeInBytes(): number {
    return this.#sizeInBytes;
  }

  znode(path: string): StoredZnode | undefined {
    const edited = this.#edited.get(path);
    return edited === undefined ? this.base.znodes.get(path) : edited?.znode;
  }

  /** Returns a znode that must exist. */
  existing(path: string): StoredZnode {
    const znode = this.znode(path);
    invariant(znode !== undefined, 'a metadata record must refer to an existing znode', { path });
    return znode;
  }

  ephemeralCountOf(sessionId: number): number {
    return this.#ephemeralsOf(sessionId)?.size ?? 0;
  }

  /** Applies one change, and appends its watch event to `events`. */
  change(change: ZnodeChange, moment: ZnodeMoment, events?: ZnodeEvent[]): void {
    const { path } = change;
    switch (change.kind) {
      case 'create':
        events?.push({ type: 'NodeCreated', path });
        return this.#create(change, moment);
      case 'delete':
        events?.push({ type: 'NodeDeleted', path });
        return this.#delete(path, moment);
      case 'data':
        events?.push({ type: 'NodeDataChanged', path });
        return this.#setData(path, change.data, moment);
      case 'sequence':
        this.#edit(path).znode.childrenCreated = change.childrenCreated;
        return;
      case 'acl': {
        const { znode } = this.#edit(path);
        this.#sizeInBytes += aclBytes(change) - aclBytes(znode);
        znode.acl = change.acl;
        znode.aversion = nextVersion(znode.aversion);
      }
    }
  }

  /** Ends a session and deletes its ephemeral znodes. */
  *endSession(id: number, moment: ZnodeMoment, events?: ZnodeEvent[]): Steps {
    const ephemerals = this.#ephemeralsOf(id);
    invariant(ephemerals !== undefined, 'a metadata record must end an existing ZooKeeper session', { id });
    this.#sessions = this.#sessions.delete(id);
    this.#ephemerals.delete(id);
    this.#ephemeralCount -= ephemerals.size;
    for (const [index, path] of ephemerals.toArray().sort().entries()) {
      if (index > 0 && index % ZNODES_PER_STEP === 0) yield;
      this.change({ kind: 'delete', path }, moment, events);
    }
  }

  /** Adds a znode of a snapshot. Its parent must exist. */
  load({ type: _type, path, ...state }: ZnodeRecord): void {
    this.#add(path, newZnode(state));
  }

  /** Replaces the zxids of the changed znodes, also in the result of `finish`, which must not have been shared yet. */
  renumber(finalZxid: (zxid: number) => number): void {
    for (const edited of this.#edited.values()) {
      if (edited === null) continue;
      const { znode } = edited;
      znode.czxid = finalZxid(znode.czxid);
      znode.mzxid = finalZxid(znode.mzxid);
      znode.pzxid = finalZxid(znode.pzxid);
    }
  }

  /** Returns the image with all changes. No change may follow. */
  finish(): Image {
    return runAtOnce(this.finishInSteps());
  }

  /** Does the work of `finish` in steps. */
  *finishInSteps(): Steps<Image> {
    const all = this.base.znodes.asMutable();
    let count = 0;
    for (const [path, edited] of this.#edited) {
      edited?.znode.children.freeze();
      if (edited === null) all.delete(path);
      else all.set(path, edited.znode);
      if (++count % ZNODES_PER_STEP === 0) yield;
    }
    const znodes = all.wasAltered() ? all.asImmutable() : this.base.znodes;
    let sessions = this.#sessions;
    for (const [id, ephemerals] of this.#ephemerals) {
      const session = sessions.get(id);
      if (session !== undefined) sessions = sessions.set(id, { ...session, ephemerals: ephemerals.asImmutable() });
    }
    return this.toImage({
      znodes,
      sessions,
      perishable: this.#perishable.asImmutable(),
      ephemeralCount: this.#ephemeralCount,
      sizeInBytes: this.#sizeInBytes,
      lastTimeMs: this.lastTimeMs,
    });
  }

  #create({ path, data, acl, lifetime }: ZnodeChange & { kind: 'create' }, { zxid, timeMs }: ZnodeMoment): void {
    invariant(path !== '/' && this.znode(path) === undefined, 'a metadata record must not create an existing znode', {
      path,
    });
    const parent = this.#add(
      path,
      newZnode({
        data,
        acl,
        lifetime,
        czxid: zxid,
        mzxid: zxid,
        pzxid: zxid,
        ctimeMs: timeMs,
        mtimeMs: timeMs,
        version: 0,
        aversion: 0,
        childrenCreated: 0,
      }),
    );
    if (parent === undefined) return;
    parent.pzxid = zxid;
    parent.childrenCreated = (parent.childrenCreated + 1) | 0;
  }

  /** Adds a leaf and returns its parent. */
  #add(path: string, znode: MutableZnode): MutableZnode | undefined {
    const edited: EditedZnode = { path, znode, parent: undefined };
    this.#edited.set(path, edited);
    this.#account(edited, 1);
    const parent = edited.parent?.znode;
    if (parent !== undefined) parent.children = parent.children.add(znodeName(path));
    return parent;
  }

  #delete(path: string, { zxid }: ZnodeMoment): void {
    // A deleted znode needs no copy: nothing changes it.
    const edited = this.#edited.get(path) ?? { path, znode: this.existing(path), parent: undefined };
    const parent = this.#parentOf(edited)?.znode;
    invariant(
      parent !== undefined && edited.znode.children.size === 0,
      'a metadata record must not delete the root or a znode with children',
      {
        path,
      },
    );
    this.#edited.set(path, null);
    this.#account(edited, -1);
    parent.pzxid = zxid;
    parent.children = parent.children.delete(znodeName(path));
  }

  #setData(path: string, data: Buffer | undefined, { zxid, timeMs }: ZnodeMoment): void {
    const edited = this.#edit(path);
    const { znode } = edited;
    const growth = (data?.length ?? 0) - (znode.data?.length ?? 0);
    znode.data = data && detachedBytes(data);
    znode.mzxid = zxid;
    znode.mtimeMs = timeMs;
    znode.version = nextVersion(znode.version);
    this.#sizeInBytes += growth;
    if (growth !== 0) this.#growAncestors(edited, 0, growth);
  }

  /** Adds a leaf to all totals and indexes (`sign` 1), or removes it from them (-1). */
  #account(edited: EditedZnode, sign: 1 | -1): void {
    const { path, znode } = edited;
    const dataBytes = znode.data?.length ?? 0;
    this.#sizeInBytes += sign * (ZNODE_BYTES + 2 * path.length + dataBytes + aclBytes(znode));
    this.#growAncestors(edited, sign, sign * dataBytes);
    const { sessionId, isContainer, ttlMs } = znode.lifetime;
    const updated = (paths: PersistentSet<string>) =>
      sign === 1 ? paths.asMutable().add(path) : paths.asMutable().delete(path);
    if (isContainer !== undefined || ttlMs !== undefined) this.#perishable = updated(this.#perishable);
    const ephemerals = sessionId === undefined ? undefined : this.#ephemeralsOf(sessionId);
    if (sessionId === undefined || ephemerals === undefined) return;
    this.#ephemerals.set(sessionId, updated(ephemerals));
    this.#ephemeralCount += sign;
  }

  /** Every znode knows the size of its subtree, so that no read has to walk the tree. */
  #growAncestors(edited: EditedZnode, count: number, bytes: number): void {
    for (let above = this.#parentOf(edited); above !== undefined; above = this.#parentOf(above)) {
      above.znode.descendantCount += count;
      above.znode.descendantBytes += bytes;
    }
  }

  #parentOf(edited: EditedZnode): EditedZnode | undefined {
    if (edited.parent !== undefined) return edited.parent;
    const path = parentPath(edited.path);
    if (path !== undefined) edited.parent = this.#edit(path);
    return edited.parent;
  }

  #edit(path: string): EditedZnode {
    const known = this.#edited.get(path);
    if (known !== undefined && known !== null) return known;
    const edited = { path, znode: { ...this.existing(path) }, parent: undefined };
    this.#edited.set(path, edited);
    return edited;
  }

  #ephemeralsOf(sessionId: number): PersistentSet<string> | undefined {
    return this.#ephemerals.get(sessionId) ?? this.#sessions.get(sessionId)?.ephemerals;
  }
}

/** Creates a znode. Lists every field explicitly, because V8 builds an object from spreads many times more slowly. */
function newZnode(state: Omit<ZnodeRecord, 'type' | 'path'>): MutableZnode {
  return {
    data: state.data && detachedBytes(state.data),
    acl: state.acl,
    lifetime: state.lifetime,
    czxid: state.czxid,
    mzxid: state.mzxid,
    pzxid: state.pzxid,
    ctimeMs: state.ctimeMs,
    mtimeMs: state.mtimeMs,
    version: state.version,
    aversion: state.aversion,
    childrenCreated: state.childrenCreated,
    children: noChildren,
    descendantCount: 0,
    descendantBytes: 0,
  };
}

function aclBytes({ acl }: Pick<StoredZnode, 'acl'>): number {
  const entryBytes = Math.max(0, acl.length - 1) * ACL_ENTRY_BYTES;
  return acl.reduce((sum, { scheme, id }) => sum + scheme.length + id.length, entryBytes);
}

/** Versions are int32 and wrap around; -1 stands for any version, so no znode has it (ZOOKEEPER-4743). */
function nextVersion(version: number): number {
  const next = (version + 1) | 0;
  return next === -1 ? 0 : next;
}
