import type { AclEntry, DerivedState, StoredZnode, ZnodeLifetime } from './stored-znode';

/** Creates a ZooKeeper session, or moves an existing one to a new connection. */
export interface ZookeeperSessionRecord {
  readonly type: 'ZookeeperSessionRecord';
  /** Absent in the record that creates the session, whose own offset becomes the session id. */
  readonly sessionId?: number;
  readonly timeoutMs: number;
  readonly attachment: number;
  /** The session password. Absent when an existing session reconnects, which keeps its password. */
  readonly password?: Buffer;
}

/** Ends a ZooKeeper session and deletes its ephemeral znodes. */
export interface EndZookeeperSessionRecord {
  readonly type: 'EndZookeeperSessionRecord';
  readonly sessionId: number;
}

/** One change of a znode. */
export type ZnodeChange =
  | {
      readonly kind: 'create';
      readonly path: string;
      readonly data: Buffer | undefined;
      readonly acl: readonly AclEntry[];
      readonly lifetime: ZnodeLifetime;
    }
  | { readonly kind: 'delete'; readonly path: string }
  | { readonly kind: 'data'; readonly path: string; readonly data: Buffer | undefined }
  | { readonly kind: 'acl'; readonly path: string; readonly acl: readonly AclEntry[] }
  | { readonly kind: 'sequence'; readonly path: string; readonly childrenCreated: number };

/**
 * The znode changes of one request. They share one zxid: the record's offset plus one. In a snapshot, it carries only
 * the time.
 */
export interface ZnodeTransactionRecord {
  readonly type: 'ZnodeTransactionRecord';
  /** The active controller's wall clock, in ms since the Unix epoch. May be earlier than in previous records. */
  readonly timeMs: number;
  readonly changes: readonly ZnodeChange[];
}

/** The complete state of a znode in a snapshot. Parents come before their children. */
export interface ZnodeRecord extends Omit<StoredZnode, DerivedState> {
  readonly type: 'ZnodeRecord';
  readonly path: string;
}

export type AnyZnodeRecord = ZookeeperSessionRecord | EndZookeeperSessionRecord | ZnodeTransactionRecord | ZnodeRecord;
