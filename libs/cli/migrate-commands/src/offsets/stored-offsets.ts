import { zookeeperFailure } from '@milena/cli-runtime/zookeeper';
import { callTo } from '@milena/zookeeper';
import { pipelineCalls, type ZookeeperSession } from '@milena/zookeeper-driver';
import type { StoredOffset } from './offset-decision';

/** Longest data that is retained. An offset has at most 19 digits, and a znode may have a megabyte. */
const TEXT_BYTES_MAX = 64;

/** Returns the sorted names of a znode's children; none if it does not exist. Throws a CommandFailure. */
export async function childNames(session: ZookeeperSession, path: string): Promise<readonly string[]> {
  const result = await session.request(callTo.getChildren(path));
  if (result.ok) return [...result.value.names].sort(new Intl.Collator('en', { numeric: true }).compare);
  if (result.error === 'NoNode') return [];
  throw zookeeperFailure(`failed to list ${path}`, result.error);
}

/** Reads all offsets of a group from `/consumers`. Throws a CommandFailure. */
export async function storedOffsets(session: ZookeeperSession, group: string): Promise<readonly StoredOffset[]> {
  const offsets: StoredOffset[] = [];
  for (const topic of await childNames(session, `/consumers/${group}/offsets`)) {
    const path = `/consumers/${group}/offsets/${topic}`;
    const partitions = await childNames(session, path);
    const calls = partitions.map((partition) => callTo.getData(`${path}/${partition}`));
    let index = 0;
    for await (const result of pipelineCalls(session, calls)) {
      const partition = partitions[index++] ?? '';
      if (!result.ok) throw zookeeperFailure(`failed to read ${path}/${partition}`, result.error);
      offsets.push({ topic, partition, text: result.value.data?.toString('utf8', 0, TEXT_BYTES_MAX) ?? '' });
    }
  }
  return offsets;
}
