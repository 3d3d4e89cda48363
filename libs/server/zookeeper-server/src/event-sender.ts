import type { ZnodesImage } from '@milena/metadata';
import { createAccessCheck, type AccessCheck, type WatchEvent, type ZnodeTree } from '@milena/zookeeper';
import type { AttachedClient } from './attached-client';

/** The current tree, and the znodes as they were before the changes that caused the events. */
export interface EventTrees {
  readonly tree: ZnodeTree;
  readonly before: ZnodesImage;
}

/**
 * Returns a function that sends a watch event to a client, if the client may read the znode. For a deleted znode its last ACL
 * counts. The function is for one batch of events: it caches the ACL checks. It calls `onSent` for each event sent.
 */
export function createEventSender(
  { tree, before }: EventTrees,
  onSent?: (event: WatchEvent) => void,
): (client: AttachedClient, event: WatchEvent) => void {
  const checks = new Map<AttachedClient, AccessCheck>();
  return (client, event) => {
    const isAllowed = checks.get(client) ?? createAccessCheck(client.session?.identities ?? []);
    checks.set(client, isAllowed);
    const acl = tree.find(event.path)?.acl ?? before.znode(event.path)?.acl;
    if (acl !== undefined && !isAllowed(acl, 'read')) return;
    client.sendEvent(event);
    onSent?.(event);
  };
}
