import { addToSet, REMOTE_LOG_VERSION_STEP, success, type Result, type Uuid } from '@milena/model';
import type { ObjectPage } from '@milena/platform';
import { parsePointName } from '@milena/recovery-points';
import {
  listObjects,
  parseObjectKey,
  partitionPrefix,
  topicPrefix,
  TOPICS_PREFIX,
  type RemoteResult,
} from '@milena/remote-log';
import type { BackupTopic } from '../format/metadata-entries';
import { COMPACTED_PREFIX } from '../format/point-keys';
import type { RecoveryPoint } from '../format/recovery-point';
import { storeFailure } from '../store-failure';
import type { RestorePass } from './restore-pass';

/**
 * Whether the source has any object of a topic. The marker of a purge does not prove that they are gone: a replica of the
 * bucket gets the marker, but not the deletions.
 */
export async function hasObjects({ source, signal }: RestorePass, topicId: Uuid): Promise<Result<boolean>> {
  for (const prefix of [topicPrefix(topicId), `${COMPACTED_PREFIX}${topicId}/`]) {
    const page = await source.list(prefix, undefined, signal);
    if (!page.ok) return storeFailure(page.error);
    if (page.value.objects.length > 0) return success(true);
  }
  return success(false);
}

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

/**
 * Returns the `listed` partitions of a topic without those that a restore of an earlier state has rolled back, and warns
 * of those. The backup does not count them, and unlike a partition that was added after the backup, they have no object of
 * its generation.
 */
export async function withoutRolledBack(
  { source, signal, report, request }: RestorePass,
  { topic, point }: { readonly topic: BackupTopic; readonly point: RecoveryPoint | undefined },
  listed: ReadonlySet<number> = new Set(),
): Promise<Result<ReadonlySet<number>>> {
  const versionMin = (parsePointName(point?.name ?? '')?.generation ?? 0) * REMOTE_LOG_VERSION_STEP;
  const current = new Set(listed);
  for (const partition of listed) {
    if (partition < topic.partitionCount) continue;
    const objects = await listObjects({ store: source, signal }, partitionPrefix({ topicId: topic.id, partition }));
    if (!objects.ok) return storeFailure(objects.error);
    if (![...objects.value.keys()].some((key) => (parseObjectKey(key)?.version ?? -1) >= versionMin))
      current.delete(partition);
  }
  if (!request.verify)
    report.warnAbout(
      [...listed].filter((partition) => !current.has(partition)).map((partition) => `${topic.name}-${partition}`),
      `An earlier restore or take-over has rolled back the creation of these partitions. They are not restored, and their objects stay in the source below ${topicPrefix(topic.id)}`,
    );
  return success(current);
}
