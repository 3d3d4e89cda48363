import { OFFSETS_TOPIC, TRANSACTION_TOPIC } from '@milena/metadata';
import { callTo, legacyKeyHashBody, readTopicBody } from '@milena/zookeeper';
import { LEGACY_KEY_HASH_PATH, TOPICS_PATH, type ZnodeAcl } from '@milena/zookeeper-controller';
import { isLastWrittenWithLegacyHash, type LocalLogs } from './legacy-key-hash-evidence';
import type { NodeSession } from './node-session';
import { isPermanentError } from './permanent-errors';

const RETRY_MS = 1_000;
const INTERNAL_TOPICS = [OFFSETS_TOPIC, TRANSACTION_TOPIC];

/**
 * Records in ZooKeeper whether the internal topics have the key hash of early builds (decision 75). Znodes do not show
 * it, so the first broker that starts on the log directories of such a build decides, before it opens them. The session
 * must have no chroot. Resolves to undefined if the session ends, and throws if ZooKeeper rejects a call permanently.
 */
export async function recordLegacyKeyHash(
  session: NodeSession,
  { chroot, acl, logs }: { readonly chroot: string; readonly acl: ZnodeAcl; readonly logs: LocalLogs },
): Promise<true | undefined> {
  const path = chroot + LEGACY_KEY_HASH_PATH;
  while (!session.isOver) {
    const [recorded, ...topics] = await Promise.all(
      [path, ...INTERNAL_TOPICS.map((name) => `${chroot}${TOPICS_PATH}/${name}`)].map((each) =>
        session.request(callTo.getData(each)),
      ),
    );
    if (recorded?.ok === true) return true;
    let error = [recorded, ...topics].find((each) => each?.ok === false && each.error !== 'NoNode');
    if (error === undefined) {
      const bodies = topics.map((each) => (each.ok ? readTopicBody(each.value.data) : undefined));
      const counts = new Map(INTERNAL_TOPICS.map((name, index) => [name, bodies[index]?.assignment.length ?? 0]));
      const isLegacy = await isLastWrittenWithLegacyHash(logs, counts);
      const topicIds = isLegacy ? bodies.flatMap((body) => body?.topicId ?? []) : [];
      const made = await session.request(
        callTo.create(path, legacyKeyHashBody(topicIds), { acl: acl(LEGACY_KEY_HASH_PATH) }),
      );
      if (made.ok) return true;
      error = made;
    }
    if (!error.ok && isPermanentError(error.error))
      throw new Error(`failed to create ${path} in zookeeper: ${error.error}`);
    await session.changed(path, RETRY_MS);
  }
  return undefined;
}
