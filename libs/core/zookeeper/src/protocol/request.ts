import type { AclEntry } from '@milena/metadata';
import type { Operation } from './operation';

/** A read request that can set a one-time watch. */
export interface WatchableRead {
  readonly operation: 'exists' | 'getData' | 'getChildren' | 'getChildren2';
  readonly path: string;
  readonly watch: boolean;
}

type Each<Names extends string, Fields> = { [Name in Names]: { readonly operation: Name } & Fields }[Names];

/** A request whose only argument is a path. */
export type PathRequest = Each<'getAcl' | 'sync' | 'getEphemerals' | 'getAllChildrenNumber', { readonly path: string }>;

/** A request without arguments. The body of a reconfig is not parsed. */
export type BareRequest = Each<'ping' | 'closeSession' | 'whoAmI' | 'reconfig', unknown>;

/** Adds an identity to the connection. */
export interface AuthRequest {
  readonly operation: 'auth';
  readonly scheme: string;
  /** Credentials. For the digest scheme: `user:password` in cleartext. */
  readonly credentials: Buffer;
}

/** One step of SASL authentication. */
export interface SaslRequest {
  readonly operation: 'sasl';
  readonly token: Buffer;
}

/** The watches to restore after a reconnect, and the zxid after which they may have missed changes. */
export interface SetWatchesFields {
  /** Highest zxid that the client has seen. */
  readonly relativeZxid: bigint;
  readonly data: readonly string[];
  readonly exist: readonly string[];
  readonly child: readonly string[];
  readonly persistent: readonly string[];
  readonly persistentRecursive: readonly string[];
}

/** A request to restore watches. Only setWatches2 includes persistent watches. */
export type SetWatchesRequest = Each<'setWatches' | 'setWatches2', SetWatchesFields>;

/** The watch type that a checkWatches or removeWatches request selects. */
export type WatchSelection = 'children' | 'data' | 'any' | 'persistent' | 'recursive';

/** A request that checks for or removes watches of this connection. */
export type SelectWatchesRequest = Each<
  'checkWatches' | 'removeWatches',
  { readonly path: string; readonly selection: WatchSelection }
>;

/** A request for a persistent watch, which lasts until it is removed (ZooKeeper 3.6). */
export interface AddWatchRequest {
  readonly operation: 'addWatch';
  readonly path: string;
  readonly mode: 'persistent' | 'persistentRecursive';
}

export interface CreateRequest {
  readonly operation: 'create' | 'create2' | 'createContainer' | 'createTtl';
  readonly path: string;
  readonly data: Buffer | undefined;
  readonly acl: readonly AclEntry[];
  /**
   * Create mode: 0 persistent, 1 ephemeral, 2 persistent sequential, 3 ephemeral sequential, 4 container, 5 TTL, 6
   * sequential TTL.
   */
  readonly flags: number;
  /** For `createTtl`: how long the znode may stay unmodified before it expires. */
  readonly ttlMs?: number;
}

/** Deletes a znode, or checks its version. */
export type VersionedRequest = Each<
  'delete' | 'check',
  {
    readonly path: string;
    /** Expected version; -1 matches any. */
    readonly version: number;
  }
>;

/** Replaces the data of a znode. */
export interface SetDataRequest {
  readonly operation: 'setData';
  readonly path: string;
  readonly data: Buffer | undefined;
  readonly version: number;
}

/** Replaces the access control list of a znode. */
export interface SetAclRequest {
  readonly operation: 'setAcl';
  readonly path: string;
  readonly acl: readonly AclEntry[];
  readonly version: number;
}

/**
 * Raises the number that the next sequential child of a znode gets; a counter is never lowered. ZooKeeper has no such
 * operation. Only a super user may send it. The reply has no body.
 */
export interface RaiseSequenceRequest {
  readonly operation: 'raiseSequence';
  readonly path: string;
  /** From 0 to 2^31 - 1. With 0, the request only checks that it would be allowed, and the znode need not exist. */
  readonly counter: number;
}

/** An operation that is allowed in a multi. */
export type TransactionStep = CreateRequest | VersionedRequest | SetDataRequest;

/** A request that applies several operations atomically. */
export interface MultiRequest {
  readonly operation: 'multi';
  readonly steps: readonly TransactionStep[];
}

/** A request for several reads, all served at the same zxid. */
export interface MultiReadRequest {
  readonly operation: 'multiRead';
  readonly reads: readonly WatchableRead[];
}

/** A request after the handshake. */
export type ZookeeperRequest =
  | WatchableRead
  | PathRequest
  | BareRequest
  | AuthRequest
  | SaslRequest
  | SetWatchesRequest
  | SelectWatchesRequest
  | AddWatchRequest
  | TransactionStep
  | SetAclRequest
  | RaiseSequenceRequest
  | MultiRequest
  | MultiReadRequest;

/** The request type of the given operations. */
export type RequestOf<Name extends Operation> = Extract<ZookeeperRequest, { readonly operation: Name }>;
