import { storeGeneration } from '@milena/metadata';
import { failure, inBatches, success, type Result } from '@milena/model';
import { OBJECT_KEYS_MAX, TimeSlicer } from '@milena/platform';
import { expiredPoints, pointRank } from '@milena/recovery-points';
import { listObjects, parseMarkerKey, parseObjectKey, topicPrefix } from '@milena/remote-log';
import type { BackupContext } from '../backup-context';
import { copyMarkerKey, listCopies } from '../format/copy-markers';
import {
  backupSegmentKey,
  COMPACTED_PREFIX,
  parseBackupSegmentKey,
  POINTS_PREFIX,
  PURGED_PREFIX,
} from '../format/point-keys';
import { storeFailure } from '../store-failure';
import { completePoint, type PointCatalog } from './point-catalog';

/** Deletes the recovery points that are older than `remote.log.backup.retention.ms`. The catalog must be fresh. */
export async function deleteExpiredPoints(context: BackupContext, catalog: PointCatalog): Promise<Result<void>> {
  const image = context.image();
  const retentionMs = context.config.server.number('remote.log.backup.retention.ms');
  const intervalMs = context.config.server.number('remote.log.backup.interval.ms');
  const nowMs = context.platform.clock.wallMs();
  const expired = expiredPoints(catalog.names, { nowMs, retentionMs, intervalMs }).filter(
    (name) => name < (completePoint(image) ?? '') && !isPaused(context, name),
  );
  const areAllRead = catalog.unread.length === 0;
  // A cold backup or a replica of the bucket can bring a purged topic back.
  const isObsolete = (topicId: string): boolean =>
    image.topicById(topicId) !== undefined ||
    (areAllRead && catalog.topic(topicId) === undefined && !image.remoteTombstones.has(topicId));
  const markers = [...catalog.purged].filter(isObsolete);
  const keys = [...expired.map((name) => POINTS_PREFIX + name), ...markers.map((topicId) => PURGED_PREFIX + topicId)];
  const deleted = await deleteIfOwner(context, keys);
  if (!deleted.ok) return deleted;
  const gone = new Set(expired);
  catalog.retain(catalog.names.filter((name) => !gone.has(name)));
  for (const topicId of markers) catalog.purged.delete(topicId);
  return success(undefined);
}

/**
 * Deletes the backup segments that no point refers to, and notes the partitions of the newest point that lack one. A later
 * point has only segments of the last complete one and newer ones, so it cannot need what is deleted here.
 */
export async function sweepSegments(context: BackupContext, catalog: PointCatalog): Promise<Result<void>> {
  const image = context.image();
  const complete = completePoint(image) ?? '';
  const newest = await catalog.newestBackups(image);
  if (!newest.ok) return newest;
  const listing = await listObjects(context, COMPACTED_PREFIX);
  if (!listing.ok) return storeFailure(listing.error);
  for (const [key, backup] of newest.value) {
    const segments = backup.kind === 'compacted' ? backup.segments : [];
    if (segments.some(({ name, objectBytes }) => listing.value.get(backupSegmentKey(backup, name)) !== objectBytes))
      catalog.broken.add(key);
  }
  const garbage: string[] = [];
  const slicer = new TimeSlicer(context.platform);
  for (const key of catalog.names.includes(complete) ? listing.value.keys() : []) {
    const { topicId, rank } = parseBackupSegmentKey(key) ?? {};
    if (slicer.isDue()) await slicer.pause();
    if (topicId === undefined || rank === undefined || rank > complete || isPaused(context, rank)) continue;
    const isPurged = catalog.purged.has(topicId) && image.topicById(topicId) === undefined;
    if (isPurged || !catalog.mayReferTo(key, rank)) garbage.push(key);
  }
  return deleteIfOwner(context, garbage);
}

/**
 * Handles PurgeDeletedTopic, which also deletes what interrupted restores have copied of a topic with that name. Sweeps
 * later delete what brokers with old metadata still upload.
 */
export async function purgeDeletedTopic(
  context: BackupContext,
  { catalog, isRestoring }: { readonly catalog: PointCatalog; readonly isRestoring: () => boolean },
  name: string,
) {
  const { store, signal, ownership } = context;
  if (!(await ownership.checkAfterWait())) return notOwner(context);
  if (context.image().remoteStorage?.isRetentionPaused === true)
    return failure(
      'POLICY_VIOLATION',
      'Retention is paused, so nothing is deleted. Run `milena cluster resume-retention` first.',
    );
  const refreshed = await catalog.refresh({ rereads: true });
  if (!refreshed.ok) return refreshed;
  const copies = await listCopies(context, name);
  if (!copies.ok) return copies;
  if (copies.value.length > 0 && isRestoring())
    return failure(
      'POLICY_VIOLATION',
      `A restore is in progress, and may be copying topic '${name}'. Repeat the purge after it.`,
    );
  const image = context.image();
  const nameOf = (topicId: string) => catalog.topic(topicId)?.name ?? image.remoteTombstones.get(topicId);
  // A marker stays if its restore stops just after it has created the topic.
  const abandoned = copies.value.filter((topicId) => (image.topicById(topicId) ?? nameOf(topicId)) === undefined);
  // A repeated command completes an interrupted one.
  const topicIds = [...catalog.deletedTopics().map(({ topicId }) => topicId), ...catalog.purged].filter(
    (topicId) => nameOf(topicId) === name && image.topicById(topicId) === undefined,
  );
  const isUnknown = topicIds.length === 0 && abandoned.length === 0;
  if (isUnknown && catalog.unread.length > 0) return incompletePurge(catalog, name);
  if (isUnknown) return failure('RESOURCE_NOT_FOUND', `The backup has no deleted topic '${name}'.`);
  let objectCount = 0;
  for (const topicId of [...topicIds, ...abandoned]) {
    const marked = await store.put(PURGED_PREFIX + topicId, new Uint8Array(), { signal });
    if (!marked.ok) return storeFailure(marked.error);
    catalog.purged.add(topicId);
    for (const prefix of [topicPrefix(topicId), `${COMPACTED_PREFIX}${topicId}/`]) {
      const listing = await listObjects(context, prefix);
      if (!listing.ok) return storeFailure(listing.error);
      const keys = [...listing.value.keys()].filter(
        (key) => (parseObjectKey(key) ?? parseMarkerKey(key) ?? parseBackupSegmentKey(key)) !== undefined,
      );
      const deleted = await deleteIfOwner(context, keys);
      if (!deleted.ok) return deleted;
      objectCount += keys.length;
    }
  }
  const unmarked = await deleteIfOwner(
    context,
    abandoned.map((topicId) => copyMarkerKey(image, topicId)),
  );
  if (!unmarked.ok) return unmarked;
  context.platform.logger.info('purged the objects of a deleted topic', { topic: name, objectCount });
  return catalog.unread.length > 0
    ? incompletePurge(catalog, name)
    : success({ topicCount: topicIds.length, objectCount });
}

function incompletePurge({ unread }: PointCatalog, name: string): Result<never> {
  const message = `The purge may be incomplete: ${unread.length} recovery point(s) cannot be read, are corrupt or have another key. If only they have a deleted topic '${name}', its objects stay until those expire.`;
  return failure('POLICY_VIOLATION', message);
}

/** Whether an object of the point with this name or rank belongs to an earlier generation while retention is paused. */
function isPaused(context: BackupContext, rank: string): boolean {
  const image = context.image();
  return (
    image.remoteStorage?.isRetentionPaused === true &&
    rank < pointRank({ generation: storeGeneration(image), sequence: 0 })
  );
}

async function deleteIfOwner(context: BackupContext, keys: readonly string[]): Promise<Result<void>> {
  const { store, signal, ownership } = context;
  for (const batch of inBatches(keys, OBJECT_KEYS_MAX, () => 1)) {
    if (!(await ownership.checkAfterWait())) return notOwner(context);
    const deleted = await store.delete(batch, signal);
    if (!deleted.ok) return storeFailure(deleted.error);
  }
  return success(undefined);
}

function notOwner({ ownership }: BackupContext): Result<never> {
  return failure('KAFKA_STORAGE_ERROR', ownership.lastError?.message ?? 'The broker is stopping.');
}
