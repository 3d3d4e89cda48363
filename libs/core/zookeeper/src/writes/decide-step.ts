import { detachedBytes } from '@milena/bytes';
import { parentPath, type StoredZnode, type ZnodeLifetime } from '@milena/metadata';
import { unreachable } from '@milena/model';
import type { ClientIdentity, StepResult } from '../protocol/reply';
import type { CreateRequest, RequestOf, TransactionStep } from '../protocol/request';
import type { ZnodeStat } from '../protocol/znode-stat';
import type { ZookeeperError } from '../protocol/zookeeper-error';
import { sharedParentAcl, type KafkaMount } from '../projection/kafka-mount';
import { isZnodePath } from '../tree/znode-path';
import { ClientZnode } from '../tree/client-znode';
import { exceedsQuota } from '../tree/quota';
import { znodeStat } from '../tree/znode';
import { isSuperUser, normalizeAcl, type AccessCheck } from './access';
import type { ZnodeDraft } from './znode-draft';

/** Maximum TTL of a znode: ZooKeeper stores it in five bytes. */
const TTL_MS_MAX = 2 ** 40 - 1;
/** Maximum number of path segments. ZooKeeper has no limit, but here each change updates all ancestors. */
const DEPTH_MAX = 200;
/** Maximum number of ephemeral znodes per session. Every node deletes them all in a single change. */
const EPHEMERALS_MAX = 50_000;
/** Built-in znodes, which always exist and cannot be deleted. */
const BUILT_IN: readonly string[] = ['/', '/zookeeper', '/zookeeper/quota'];

/** The client that sent a write, and the rules that apply to it. */
export interface StepContext {
  readonly sessionId: number;
  readonly identities: readonly ClientIdentity[];
  readonly isAllowed: AccessCheck;
  /** Where the client's shim shows Kafka's metadata. */
  readonly mount: KafkaMount;
  /** Whether a change that exceeds a hard quota fails. */
  readonly enforcesQuota: boolean;
}

/** The result of a rejected write operation. */
export interface RejectedStep {
  readonly step: 'error';
  readonly error: ZookeeperError;
}

function rejected(error: ZookeeperError): RejectedStep {
  return { step: 'error', error };
}

/** Applies one operation to a draft, or returns its error. The checks run in ZooKeeper's order. */
export function decideStep(draft: ZnodeDraft, step: TransactionStep, context: StepContext): StepResult | RejectedStep {
  return storeSharedParents(draft, step.path, context) ?? applyStep(draft, step, context);
}

/** Stores the shared parents on a path that are not stored yet. Returns an error if one cannot be stored. */
function storeSharedParents(draft: ZnodeDraft, path: string, { mount }: StepContext): RejectedStep | undefined {
  for (const each of mount.sharedParentsOn(path)) {
    if (draft.znodes.znode(each) !== undefined) continue;
    const parent = draft.znodes.existing(parentPath(each) ?? '/');
    if (parent.lifetime.sessionId !== undefined) return rejected('NoChildrenForEphemerals');
    const acl = sharedParentAcl(draft.znodes, each);
    if (!draft.make({ kind: 'create', path: each, data: undefined, acl, lifetime: {} }))
      return rejected('QuotaExceeded');
  }
  return undefined;
}

function applyStep(draft: ZnodeDraft, step: TransactionStep, context: StepContext): StepResult | RejectedStep {
  switch (step.operation) {
    case 'create':
    case 'create2':
    case 'createContainer':
    case 'createTtl':
      return create(draft, step, context);
    case 'delete':
      return remove(draft, step, context);
    case 'setData':
      return setData(draft, step, context);
    case 'check':
      return check(draft, step, context);
    default:
      return unreachable(step);
  }
}

function create(draft: ZnodeDraft, request: CreateRequest, context: StepContext): StepResult | RejectedStep {
  const lifetime = lifetimeOf(request, context.sessionId);
  if (lifetime === undefined) return rejected('BadArguments');
  const slash = request.path.lastIndexOf('/');
  if (slash < 0 || request.path.includes('\0')) return rejected('BadArguments');
  const acl = normalizeAcl(request.acl, context.identities);
  if (acl === undefined) return rejected('InvalidACL');
  const parentName = slash === 0 ? '/' : request.path.slice(0, slash);
  if (context.mount.isReserved(parentName)) return rejected('NoAuth');
  const parent = draft.znodes.znode(parentName);
  if (parent === undefined) return rejected('NoNode');
  if (!context.isAllowed(parent.acl, 'create')) return rejected('NoAuth');
  const path = isSequential(request.flags) ? `${request.path}${sequenceText(parent.childrenCreated)}` : request.path;
  if (!isZnodePath(path) || path.split('/').length - 1 > DEPTH_MAX) return rejected('BadArguments');
  if (context.mount.isReserved(path)) return rejected('NoAuth');
  if (draft.znodes.znode(path) !== undefined) return rejected('NodeExists');
  if (parent.lifetime.sessionId !== undefined) return rejected('NoChildrenForEphemerals');
  if (lifetime.sessionId !== undefined && !isBelowEphemeralLimit(draft, lifetime.sessionId))
    return rejected('QuotaExceeded');
  const data = request.data && detachedBytes(request.data);
  if (context.enforcesQuota && exceedsQuota(draft.znodes, path, { count: 1, bytes: data?.length ?? 0 }))
    return rejected('QuotaExceeded');
  if (!draft.make({ kind: 'create', path, data, acl, lifetime })) return rejected('QuotaExceeded');
  if (request.operation === 'create') return { step: 'create', path };
  // Also for container and TTL znodes: clients cannot parse any other create result in a multi.
  return { step: 'create2', path, stat: statOf(draft, path) };
}

function isBelowEphemeralLimit({ znodes }: ZnodeDraft, sessionId: number): boolean {
  return znodes.ephemeralCountOf(sessionId) < EPHEMERALS_MAX;
}

/** Maps the create flags to a lifetime; undefined if they are invalid. Only the opcode makes a znode a container. */
function lifetimeOf({ operation, flags, ttlMs }: CreateRequest, sessionId: number): ZnodeLifetime | undefined {
  const hasTtl = flags === 5 || flags === 6;
  if (hasTtl !== (operation === 'createTtl')) return undefined;
  if (hasTtl) return ttlMs !== undefined && ttlMs > 0 && ttlMs <= TTL_MS_MAX ? { ttlMs } : undefined;
  if (!FLAGS.includes(flags)) return undefined;
  if (operation === 'createContainer') return { isContainer: true };
  return flags === 1 || flags === 3 ? { sessionId } : {};
}

/** CreateMode flags without a TTL: persistent, ephemeral, their sequential variants, container. */
const FLAGS: readonly number[] = [0, 1, 2, 3, 4];

function isSequential(flags: number): boolean {
  return flags === 2 || flags === 3 || flags === 6;
}

/** Formats a sequence number like Java's `%010d`: ten characters, including any sign. */
function sequenceText(number: number): string {
  return number < 0 ? `-${String(-number).padStart(9, '0')}` : String(number).padStart(10, '0');
}

function remove(
  draft: ZnodeDraft,
  { path, version }: RequestOf<'delete'>,
  context: StepContext,
): StepResult | RejectedStep {
  if (!path.includes('/') || path.includes('\0') || BUILT_IN.includes(path)) return rejected('BadArguments');
  if (context.mount.isReserved(path)) return rejected('NoAuth');
  const parent = draft.znodes.znode(parentPath(path) ?? '/');
  if (parent === undefined) return rejected('NoNode');
  if (!context.isAllowed(parent.acl, 'delete')) return rejected('NoAuth');
  const znode = draft.znodes.znode(path);
  if (znode === undefined) return rejected('NoNode');
  if (!isVersion(version, znode.version)) return rejected('BadVersion');
  if (znode.children.size > 0 || context.mount.isSharedParent(path)) return rejected('NotEmpty');
  return draft.make({ kind: 'delete', path }) ? { step: 'delete' } : rejected('QuotaExceeded');
}

function setData(draft: ZnodeDraft, request: RequestOf<'setData'>, context: StepContext): StepResult | RejectedStep {
  const found = existing(draft, request.path, 'write', context);
  if ('step' in found) return found;
  const data = request.data && detachedBytes(request.data);
  const bytes = (data?.length ?? 0) - (found.data?.length ?? 0);
  if (context.enforcesQuota && exceedsQuota(draft.znodes, request.path, { count: 0, bytes }))
    return rejected('QuotaExceeded');
  if (!isVersion(request.version, found.version)) return rejected('BadVersion');
  if (!draft.make({ kind: 'data', path: request.path, data })) return rejected('QuotaExceeded');
  return { step: 'setData', stat: statOf(draft, request.path) };
}

function check(
  draft: ZnodeDraft,
  { path, version }: RequestOf<'check'>,
  context: StepContext,
): StepResult | RejectedStep {
  const found = existing(draft, path, 'read', context);
  if ('step' in found) return found;
  return isVersion(version, found.version) ? { step: 'check' } : rejected('BadVersion');
}

type SetAclResult = { readonly step: 'setAcl'; readonly stat: ZnodeStat } | RejectedStep;

/** Replaces the access control list of a znode. */
export function decideSetAcl(draft: ZnodeDraft, request: RequestOf<'setAcl'>, context: StepContext): SetAclResult {
  return storeSharedParents(draft, request.path, context) ?? setAcl(draft, request, context);
}

function setAcl(draft: ZnodeDraft, request: RequestOf<'setAcl'>, context: StepContext): SetAclResult {
  if (!isZnodePath(request.path)) return rejected('BadArguments');
  const acl = normalizeAcl(request.acl, context.identities);
  if (acl === undefined) return rejected('InvalidACL');
  const found = existing(draft, request.path, 'admin', context);
  if ('step' in found) return found;
  if (!isVersion(request.version, found.aversion)) return rejected('BadVersion');
  if (!draft.make({ kind: 'acl', path: request.path, acl })) return rejected('QuotaExceeded');
  return { step: 'setAcl', stat: statOf(draft, request.path) };
}

/** Raises the sequence counter of a znode. Returns undefined on success. */
export function decideRaiseSequence(
  draft: ZnodeDraft,
  { path, counter }: RequestOf<'raiseSequence'>,
  context: StepContext,
): RejectedStep | undefined {
  if (!isZnodePath(path) || counter < 0) return rejected('BadArguments');
  // An ACL is not enough: most znodes are open to everyone, and a counter at its maximum breaks every lock below it.
  if (!isSuperUser(context.identities) || context.mount.isReserved(path)) return rejected('NoAuth');
  if (counter === 0) return undefined;
  const found = storeSharedParents(draft, path, context) ?? existing(draft, path, 'admin', context);
  if ('step' in found) return found;
  if (found.childrenCreated >= counter) return undefined;
  return draft.make({ kind: 'sequence', path, childrenCreated: counter }) ? undefined : rejected('QuotaExceeded');
}

function existing(
  draft: ZnodeDraft,
  path: string,
  permission: 'read' | 'write' | 'admin',
  { isAllowed, mount }: StepContext,
): StoredZnode | RejectedStep {
  if (!isZnodePath(path)) return rejected('BadArguments');
  if (mount.isReserved(path)) return rejected('NoAuth');
  const znode = draft.znodes.znode(path);
  if (znode === undefined) return rejected('NoNode');
  return isAllowed(znode.acl, permission) ? znode : rejected('NoAuth');
}

function statOf({ znodes }: ZnodeDraft, path: string): ZnodeStat {
  return znodeStat(new ClientZnode(znodes, path));
}

function isVersion(expected: number, version: number): boolean {
  return expected === -1 || expected === version;
}
