import { addToSet, success, type Result, type Uuid } from '@milena/model';
import type { ObjectPage } from '@milena/platform';
import { parseObjectKey, partitionPrefix, TOPICS_PREFIX, type RemoteResult } from '@milena/remote-log';
import { storeFailure } from '../store-failure';
import type { RestorePass } from './restore-pass';

/** Returns the indexes of the partitions that have objects below `prefix` in the source, by topic id. */
export async function listPartitions(
  pass: RestorePass,
  prefix = TOPICS_PREFIX,
): Promise<Result<ReadonlyMap<Uuid, ReadonlySet<number>>>> {
  const { source, signal, report } = pass;
  const partitions = new Map<Uuid, Set<number>>();
  for (let after: string | undefined; ;) {
    report.progress('Listing the topics that have objects', partitions.size);
    const page: RemoteResult<ObjectPage> = await source.list(prefix, after, signal);
    if (!page.ok) return storeFailure(page.error);
    for (const { key } of page.value.objects) {
      const parsed = parseObjectKey(key);
      if (parsed !== undefined) addToSet(partitions, parsed.topicId, [parsed.partition]);
      // Names begin with a digit, so the next page skips the rest of the partition.
      after = parsed === undefined ? key : `${partitionPrefix(parsed)}z`;
    }
    if (!page.value.hasMore || page.value.objects.length === 0) return success(partitions);
  }
}
