import type { AclEntry, ZnodeEvent } from '@milena/metadata';
import type { ZnodeStat } from '../protocol/znode-stat';
import type { LogChange } from './log-change';

/** The versions and zxids of a znode, all derived from the metadata log. */
export interface ZnodeHistory {
  readonly created: Moment;
  /** Last change of the znode's data. */
  readonly modified: Moment;
  readonly version: number;
  /** Number of child creations and deletions. */
  readonly cversion: number;
  /** Number of changes to the znode's ACL. */
  readonly aversion: number;
  /** zxid that last created or deleted a child; initially `created.zxid`. */
  readonly pzxid: number;
  /** Id of the session that owns an ephemeral znode; otherwise 0n. */
  readonly ephemeralOwner: bigint;
}

/** The zxid and time of a change, as reported in a Stat. */
type Moment = Pick<LogChange, 'zxid' | 'timestampMs'>;

/** Read view of a znode. It may be built for a single read, so callers must retain paths, not znodes. */
export interface Znode {
  readonly history: ZnodeHistory;
  /** The znode's access control list. */
  readonly acl: readonly AclEntry[];
  /** Returns the znode's data; undefined stands for ZooKeeper's null. */
  data(): Buffer | undefined;
  readonly childCount: number;
  /** Names of the children, sorted. */
  childNames(): readonly string[];
  /** Number of znodes in the subtree, excluding this one. */
  readonly descendantCount: number;
}

/** Receives znode events in order. Callers omit it when there are no watchers. */
export type OnZnodeEvent = (event: ZnodeEvent) => void;

/** A tree of znodes at one zxid, from which reads are served. */
export interface ZnodeTree {
  /** zxid of the latest change in the tree. */
  readonly lastZxid: number;
  /** The znode at a path; undefined when there is none. */
  find(path: string): Znode | undefined;
}

/** Returns the Stat of a znode. Unless `dataLength` is given, builds the data to measure it. */
export function znodeStat(znode: Znode, dataLength = znode.data()?.length ?? 0): ZnodeStat {
  const { created, modified, version, cversion, aversion, pzxid, ephemeralOwner } = znode.history;
  return {
    czxid: created.zxid,
    mzxid: modified.zxid,
    ctimeMs: created.timestampMs,
    mtimeMs: modified.timestampMs,
    version,
    cversion,
    aversion,
    ephemeralOwner,
    dataLength,
    numChildren: znode.childCount,
    pzxid,
  };
}
