import type { Set } from 'immutable';
import type { ChildNames } from './child-names';

/** One entry of a znode's ACL. */
export interface AclEntry {
  /** Permission bits: read 1, write 2, create 4, delete 8, admin 16. */
  readonly permissions: number;
  readonly scheme: string;
  readonly id: string;
}

/** The conditions under which a znode is deleted automatically. Empty for a persistent znode. */
export interface ZnodeLifetime {
  /** The owning session of an ephemeral znode, which is deleted when that session ends. */
  readonly sessionId?: number;
  /** Set for a container znode, which is deleted once it has had children and has none left. */
  readonly isContainer?: true;
  /** The TTL: the znode is deleted when it has no children and has not been modified for this long. */
  readonly ttlMs?: number;
}

/**
 * A znode created by a client. zxids are metadata log offsets plus one; times are milliseconds since the Unix epoch.
 */
export interface StoredZnode {
  /** The znode's data; undefined corresponds to ZooKeeper's null. */
  readonly data: Buffer | undefined;
  readonly acl: readonly AclEntry[];
  readonly lifetime: ZnodeLifetime;
  readonly czxid: number;
  readonly mzxid: number;
  /** The zxid of the last creation or deletion of a child; initially the znode's czxid. */
  readonly pzxid: number;
  readonly ctimeMs: number;
  readonly mtimeMs: number;
  readonly version: number;
  readonly aversion: number;
  /** The number of children ever created, including deleted ones. Provides the suffix of a sequential child. */
  readonly childrenCreated: number;
  readonly children: ChildNames;
  /** The number of descendants, at any depth. */
  readonly descendantCount: number;
  /** The total data size of all descendants. */
  readonly descendantBytes: number;
}

/** The fields of a znode that are derived from its descendants. */
export type DerivedState = 'children' | 'descendantCount' | 'descendantBytes';

/** The replicated state of a ZooKeeper client session. */
export interface ZookeeperSession {
  /** The session id: the offset of the record that created the session. */
  readonly id: number;
  readonly timeoutMs: number;
  /** Sequence number of the connection that currently owns the session, starting at 1. */
  readonly attachment: number;
  /** Session password, required to reconnect. A session without one cannot be resumed. */
  readonly password?: Buffer;
  /** Paths of the session's ephemeral znodes. */
  readonly ephemerals: Set<string>;
}

/** A change to a znode. NodeCreated and NodeDeleted imply that the parent's children changed. */
export interface ZnodeEvent {
  readonly type: 'NodeCreated' | 'NodeDeleted' | 'NodeDataChanged';
  readonly path: string;
}

/** Path of the parent; undefined for the root. */
export function parentPath(path: string): string | undefined {
  if (path === '/') return undefined;
  const cut = path.lastIndexOf('/');
  return cut <= 0 ? '/' : path.slice(0, cut);
}

/** The last segment of a path. */
export function znodeName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}
