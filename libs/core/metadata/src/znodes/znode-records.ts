import type { AclEntry, DerivedState, StoredZnode, ZnodeLifetime } from './stored-znode';

/** A session of a ZooKeeper client begins, or another connection carries it from here on. */
export interface ZookeeperSessionRecord {
  readonly type: 'ZookeeperSessionRecord';
  /** Absent in the log where the session begins, as its id is this record's own offset. */
  readonly sessionId?: number;
  readonly timeoutMs: number;
  readonly attachment: number;
  /** Absent for a session that is there, whose password stays. */
  readonly password?: Buffer;
}

/** A session is over, and its ephemeral znodes are gone. */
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
  | { readonly kind: 'acl'; readonly path: string; readonly acl: readonly AclEntry[] };

/** What one request changed; all of it has one zxid, the offset of this record plus one. In a snapshot it tells the time only. */
export interface ZnodeTransactionRecord {
  readonly type: 'ZnodeTransactionRecord';
  /** The active controller's wall clock, in ms since 1970. It may be less than in earlier records. */
  readonly timeMs: number;
  readonly changes: readonly ZnodeChange[];
}

/** Whole state of a znode, for snapshots; parents come before their children. */
export interface ZnodeRecord extends Omit<StoredZnode, DerivedState> {
  readonly type: 'ZnodeRecord';
  readonly path: string;
}
