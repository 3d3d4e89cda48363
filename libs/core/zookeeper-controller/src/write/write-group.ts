import type { TransactionStep } from '@milena/zookeeper';
import type { ZnodeAcl } from '../znode-acl';

/** Operations that must be applied atomically, in the same multi request. */
export type WriteGroup = readonly TransactionStep[];

/** The controller that writes, and the ACLs for the znodes that it creates. */
export interface WriteContext {
  readonly controllerId: number;
  /** Value of /controller_epoch while this controller is active. */
  readonly controllerEpoch: number;
  readonly acl: ZnodeAcl;
}

const PERSISTENT = 0;
const PERSISTENT_SEQUENTIAL = 2;
/** Expected version that matches any znode version. */
const ANY_VERSION = -1;

/** Returns the operation that creates a persistent znode. */
export function creation(path: string, data: Buffer | undefined, { acl }: WriteContext): TransactionStep {
  return { operation: 'create', path, data, acl: acl(path), flags: PERSISTENT };
}

/** Returns the operation that creates a persistent znode, whose name ZooKeeper completes with a sequence number. */
export function sequentialCreation(path: string, data: Buffer, { acl }: WriteContext): TransactionStep {
  return { operation: 'create', path, data, acl: acl(path), flags: PERSISTENT_SEQUENTIAL };
}

/** Returns the operation that sets the data of a znode, optionally conditional on its version. */
export function update(path: string, data: Buffer, version: number = ANY_VERSION): TransactionStep {
  return { operation: 'setData', path, data, version };
}

/** Returns the operation that deletes a childless znode. */
export function deletion(path: string): TransactionStep {
  return { operation: 'delete', path, version: ANY_VERSION };
}
