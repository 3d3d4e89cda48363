import { unreachable } from '@milena/model';
import {
  maskedAclEntry,
  znodeStat,
  type AccessCheck,
  type Reply,
  type RequestOf,
  type StepResult,
  type WatchableRead,
  type WatchKind,
  type ZnodeTree,
} from '@milena/zookeeper';

/**
 * Response size at which the remaining reads of a multiRead get ThrottledOp. Without it, a client could request an
 * unbounded response.
 */
const MULTI_READ_BYTES_MAX = 4 * 1024 * 1024;
const STAT_BYTES = 68;

/** The client that performs a read: its ACL check and its watch registration. */
export interface Reader {
  readonly isAllowed: AccessCheck;
  /** Sets a watch for the client. Returns false if a watch limit is reached. */
  readonly arm: (kind: WatchKind & ('data' | 'child'), path: string) => boolean;
}

/** Requests that are served from the local tree alone. */
export type TreeRead = WatchableRead | RequestOf<'getAcl' | 'getAllChildrenNumber' | 'multiRead'>;

const NO_NODE: Reply = { kind: 'error', error: 'NoNode' };
const NO_AUTH: Reply = { kind: 'error', error: 'NoAuth' };
const THROTTLED: Reply = { kind: 'error', error: 'ThrottledOp' };

/** Serves a read from the current tree. */
export function handleRead(tree: ZnodeTree, request: TreeRead, reader: Reader): Reply {
  switch (request.operation) {
    case 'exists':
    case 'getData':
    case 'getChildren':
    case 'getChildren2':
      return handleWatchable(tree, request, reader);
    case 'getAcl':
      return handleGetAcl(tree, request, reader);
    case 'getAllChildrenNumber': {
      const znode = tree.find(request.path);
      if (znode === undefined) return NO_NODE;
      return reader.isAllowed(znode.acl, 'read') ? { kind: 'number', value: znode.descendantCount } : NO_AUTH;
    }
    case 'multiRead':
      return { kind: 'results', results: stepResults(tree, request, reader) };
    default:
      return unreachable(request);
  }
}

/** Serves getAcl. Password digests are masked for a client without the admin permission. */
function handleGetAcl(tree: ZnodeTree, { path }: RequestOf<'getAcl'>, { isAllowed }: Reader): Reply {
  const znode = tree.find(path);
  if (znode === undefined) return NO_NODE;
  const isAdmin = isAllowed(znode.acl, 'admin');
  if (!isAdmin && !isAllowed(znode.acl, 'read')) return NO_AUTH;
  return { kind: 'acl', acl: isAdmin ? znode.acl : znode.acl.map(maskedAclEntry), stat: znodeStat(znode) };
}

function handleWatchable(
  tree: ZnodeTree,
  { operation, path, watch }: WatchableRead,
  { isAllowed, arm }: Reader,
): Reply {
  const znode = tree.find(path);
  if (znode !== undefined && !isAllowed(znode.acl, 'read')) return NO_AUTH;
  // Only `exists` can watch a znode that does not exist yet.
  const isArmed = !watch || (znode === undefined && operation !== 'exists') || arm(watchKind(operation), path);
  if (!isArmed) return THROTTLED;
  if (znode === undefined) return NO_NODE;
  switch (operation) {
    case 'exists':
      return { kind: 'stat', stat: znodeStat(znode) };
    case 'getData': {
      const data = znode.data();
      return { kind: 'data', data, stat: znodeStat(znode, data?.length ?? 0) };
    }
    case 'getChildren':
      return { kind: 'children', children: znode.childNames() };
    case 'getChildren2':
      return { kind: 'children', children: znode.childNames(), stat: znodeStat(znode) };
    default:
      return unreachable(operation);
  }
}

function watchKind(operation: WatchableRead['operation']): 'data' | 'child' {
  return operation === 'exists' || operation === 'getData' ? 'data' : 'child';
}

function stepResults(tree: ZnodeTree, { reads }: RequestOf<'multiRead'>, reader: Reader): readonly StepResult[] {
  let responseBytes = 0;
  return reads.map((read) => {
    if (responseBytes >= MULTI_READ_BYTES_MAX) return { step: 'error', error: 'ThrottledOp' };
    const result = stepResult(tree, read, reader);
    responseBytes += sizeInBytes(result);
    return result;
  });
}

function sizeInBytes(result: StepResult): number {
  if (result.step === 'getData') return STAT_BYTES + (result.data?.length ?? 0);
  if (result.step === 'getChildren') return result.children.reduce((sum, name) => sum + 4 + name.length, 4);
  return 4;
}

/** Serves one read of a multiRead. Reads fail independently of each other and never set a watch. */
function stepResult(tree: ZnodeTree, read: WatchableRead, reader: Reader): StepResult {
  const reply = handleWatchable(tree, { operation: read.operation, path: read.path, watch: false }, reader);
  if (reply.kind === 'data') return { step: 'getData', data: reply.data, stat: reply.stat };
  if (reply.kind === 'children') return { step: 'getChildren', children: reply.children };
  return { step: 'error', error: reply.kind === 'error' ? reply.error : 'SystemError' };
}
