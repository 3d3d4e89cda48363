import type { AclEntry } from '@milena/metadata';
import { normalizeAcl, SUPER_USER, type ZnodeStat } from '@milena/zookeeper';

/** Maximum size of a request to a shim: the default of ZooKeeper's `jute.maxbuffer`. */
const REQUEST_BYTES_MAX = 0xfffff;
/** Size of a create request without its path, data and ACL entries, and of an entry without its texts. */
const FRAME_BYTES = { create: 24, aclEntry: 12 };

/** A znode as a client reads it. */
export interface ZnodeState {
  readonly data: Buffer | undefined;
  readonly acl: readonly AclEntry[];
  readonly stat: ZnodeStat;
  readonly children: readonly string[];
}

/** Why a znode cannot be copied as it is. */
export interface Obstacle {
  readonly kind: 'unreadable' | 'oversized' | 'unsupported-acl';
  readonly detail: string;
}

/**
 * Returns the number that the next sequential child gets. ZooKeeper stores the number of children ever created, and
 * reports twice that number minus the current children as `cversion`, in an int32 that overflows above 2^30 creations.
 */
export function sequenceCounter({ cversion, numChildren }: Pick<ZnodeStat, 'cversion' | 'numChildren'>): number {
  return (cversion + numChildren) >>> 1;
}

/** Returns why a shim cannot store `znode` at `path`, or undefined if it can. */
export function copyObstacle(path: string, { data, acl }: Pick<ZnodeState, 'data' | 'acl'>): Obstacle | undefined {
  // A copy of a masked entry would lock its user out.
  if (acl.some(({ scheme, id }) => scheme === 'digest' && id.endsWith(':x')))
    return { kind: 'unreadable', detail: 'the source hides the digests of the ACL without the admin permission' };
  if (normalizeAcl(acl, [SUPER_USER]) === undefined) {
    const schemes = [...new Set(acl.map(({ scheme }) => scheme))].join(', ');
    return { kind: 'unsupported-acl', detail: `the shim rejects this ACL (${acl.length} entries; schemes ${schemes})` };
  }
  const aclBytes = acl.reduce((sum, { scheme, id }) => sum + FRAME_BYTES.aclEntry + Buffer.byteLength(scheme + id), 0);
  const bytes = FRAME_BYTES.create + Buffer.byteLength(path) + (data?.length ?? 0) + aclBytes;
  if (bytes <= REQUEST_BYTES_MAX) return undefined;
  return { kind: 'oversized', detail: `the request would have ${bytes} bytes; the limit is ${REQUEST_BYTES_MAX}` };
}

/** Returns the parts in which two znodes differ. Null data equals empty data, and the order of an ACL has no effect. */
export function differences(
  left: Pick<ZnodeState, 'data' | 'acl'>,
  right: Pick<ZnodeState, 'data' | 'acl'>,
): readonly ('data' | 'ACL')[] {
  const empty = Buffer.alloc(0);
  return [
    ...((left.data ?? empty).equals(right.data ?? empty) ? [] : ['data' as const]),
    ...(aclText(left.acl) === aclText(right.acl) ? [] : ['ACL' as const]),
  ];
}

function aclText(acl: readonly AclEntry[]): string {
  return JSON.stringify(
    [...new Set(acl.map(({ permissions, scheme, id }) => `${permissions} ${scheme} ${id}`))].sort(),
  );
}
