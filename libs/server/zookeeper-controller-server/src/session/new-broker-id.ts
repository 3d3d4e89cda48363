import { callTo } from '@milena/zookeeper';
import { BROKER_SEQUENCE_PATH } from '@milena/zookeeper-controller';
import { isPermanentError } from './permanent-errors';
import type { NodeSession } from './node-session';

const RETRY_MS = 1_000;

/**
 * Generates a broker id as Kafka 3.x does: writes /brokers/seqid and adds its new version to `reservedMax`. A lost
 * response skips an id. The session must have no chroot. Resolves to undefined if the session ends. Throws an error
 * that names the znode if ZooKeeper rejects the write permanently.
 */
export async function newBrokerId(
  session: NodeSession,
  chroot: string,
  reservedMax: number,
): Promise<number | undefined> {
  const path = `${chroot}${BROKER_SEQUENCE_PATH}`;
  while (!session.isOver) {
    const written = await session.request(callTo.setData(path, Buffer.alloc(0)));
    if (written.ok) return reservedMax + written.value.version;
    if (isPermanentError(written.error)) throw new Error(`failed to write ${path} in zookeeper: ${written.error}`);
    await session.changed(path, RETRY_MS);
  }
  return undefined;
}
