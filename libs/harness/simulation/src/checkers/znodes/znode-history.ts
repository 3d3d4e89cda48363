import type { MetadataRecord, ZnodeTransactionRecord } from '@milena/metadata';
import type { World } from '../../world';

/** The state of a znode from a given zxid on. */
export interface ZnodeState {
  readonly data: string;
  readonly version: number;
  readonly czxid: number;
  readonly mzxid: number;
  /** The session that owns the znode, if it is ephemeral. */
  readonly sessionId: number | undefined;
}

/** The target of a watch: the znode itself or its list of children. */
export type Watched = 'znode' | 'children';

interface Moment {
  readonly zxid: number;
  /** Undefined if the znode was deleted at this zxid. */
  readonly state: ZnodeState | undefined;
}

type Change = ZnodeTransactionRecord['changes'][number];

/**
 * The state of each znode at every zxid, computed from the committed records independently of the servers' image.
 * Checks Z4: an ephemeral znode is created only in a live session and is deleted when the session ends.
 */
export class ZnodeHistory {
  readonly #moments = new Map<string, Moment[]>();
  /** The zxids at which a child was created or deleted, by parent path. */
  readonly #childChanges = new Map<string, number[]>();
  /** The ephemeral znodes of each live session. */
  readonly #sessions = new Map<number, Set<string>>();
  /** The zxid of the latest session or znode record. */
  lastZxid = 0;

  constructor(private readonly world: World) {}

  /** The live sessions, each with the paths of its ephemeral znodes. */
  get sessions(): ReadonlyMap<number, ReadonlySet<string>> {
    return this.#sessions;
  }

  /** Applies a newly committed record. */
  committed(record: MetadataRecord, offset: number): void {
    const zxid = offset + 1;
    switch (record.type) {
      case 'ZookeeperSessionRecord':
        if (record.sessionId === undefined) this.#sessions.set(offset, new Set());
        break;
      case 'EndZookeeperSessionRecord':
        for (const path of this.#sessions.get(record.sessionId) ?? []) this.#put(path, zxid, undefined);
        this.#sessions.delete(record.sessionId);
        break;
      case 'ZnodeTransactionRecord':
        for (const change of record.changes) this.#change(change, zxid);
        break;
      default:
        return;
    }
    this.lastZxid = zxid;
  }

  /** Returns the state of a znode at `zxid`; undefined if it did not exist. */
  at(path: string, zxid: number): ZnodeState | undefined {
    return this.#moments.get(path)?.findLast((moment) => moment.zxid <= zxid)?.state;
  }

  /** Returns the sorted names of a znode's children at `zxid`. */
  childrenAt(path: string, zxid: number): readonly string[] {
    const isChild = (other: string): boolean => parentOf(other) === path && this.at(other, zxid) !== undefined;
    return [...this.#moments.keys()]
      .filter(isChild)
      .map((child) => child.slice(path.length + 1))
      .toSorted();
  }

  /** Returns the zxid of the first change after `after` that must trigger a watch. */
  firstChange(watched: Watched, path: string, after: number): number | undefined {
    const own = this.#moments.get(path) ?? [];
    const concerning = watched === 'znode' ? own : own.filter(({ state }) => state === undefined);
    const zxids = concerning.map(({ zxid }) => zxid);
    if (watched === 'children') zxids.push(...(this.#childChanges.get(path) ?? []));
    const later = zxids.filter((zxid) => zxid > after);
    return later.length === 0 ? undefined : Math.min(...later);
  }

  #change(change: Change, zxid: number): void {
    const { kind, path } = change;
    const before = this.at(path, zxid);
    if (kind === 'create') {
      const { sessionId } = change.lifetime;
      const owned = sessionId === undefined ? undefined : this.#sessions.get(sessionId);
      if (sessionId !== undefined && owned === undefined) {
        this.world.report('Z4 sessions', `${path} was created at zxid ${zxid} for the ended session ${sessionId}`);
      }
      owned?.add(path);
      this.#put(path, zxid, { data: `${change.data}`, version: 0, czxid: zxid, mzxid: zxid, sessionId });
    } else if (kind === 'data' && before !== undefined) {
      this.#put(path, zxid, { ...before, data: `${change.data}`, version: before.version + 1, mzxid: zxid });
    } else if (kind === 'delete') {
      if (before?.sessionId !== undefined) this.#sessions.get(before.sessionId)?.delete(path);
      this.#put(path, zxid, undefined);
    }
  }

  #put(path: string, zxid: number, state: ZnodeState | undefined): void {
    const parent = parentOf(path);
    if (state === undefined || state.czxid === zxid) {
      this.#childChanges.set(parent, [...(this.#childChanges.get(parent) ?? []), zxid]);
    }
    this.#moments.set(path, [...(this.#moments.get(path) ?? []), { zxid, state }]);
  }
}

/** Returns the parent path; the root is the empty string. */
export function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/'));
}
