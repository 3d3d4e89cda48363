import type { Plain } from '@milena/cluster-protocol';
import { success, type Result } from '@milena/model';
import { TimeSlicer } from '@milena/platform';
import type { GetRecoveryPointsResponse } from '@milena/proto/broker/broker_backup';
import { partitionKey, topicProtection } from '@milena/recovery-points';
import { effectiveConfig, type BackupContext } from '../backup-context';
import { pointTimeMs } from '../format/point-keys';
import type { PointCatalog } from './point-catalog';

type Description = Plain<GetRecoveryPointsResponse>;

/** Handles GetRecoveryPoints. */
export async function describePoints(context: BackupContext, catalog: PointCatalog): Promise<Result<Description>> {
  const image = context.image();
  const refreshed = await catalog.refreshIfBehind();
  const newest = refreshed.ok ? await catalog.newestBackups(image) : refreshed;
  if (!newest.ok) return newest;
  const server = effectiveConfig(context, image);
  const slicer = new TimeSlicer(context.platform);
  const topics: Description['topics'][number][] = [];
  for (const topic of image.topics()) {
    const protection = topicProtection(image, topic, server);
    if (protection.kind === 'internal') continue;
    const endOffsets = Array.from({ length: topic.partitionCount }, (_, partition) => {
      const backup = newest.value.get(partitionKey({ topicId: topic.id, partition }));
      return (backup?.kind === 'compacted' ? backup : image.remoteLog(topic.id, partition))?.endOffset ?? 0;
    });
    topics.push({
      name: topic.name,
      tiered: protection.kind === 'tiered',
      compacted: protection.kind === 'compacted',
      unprotectedReason: protection.kind === 'unprotected' ? protection.reason : '',
      endOffsets,
    });
    if (slicer.isDue()) await slicer.pause();
  }
  const deletedTopics = catalog
    .deletedTopics()
    .map(({ name, topicId, lastPoint }) => ({ name, topicId, lastPointMs: pointTimeMs(lastPoint) }));
  const byName = (left: { name: string }, right: { name: string }): number =>
    left.name < right.name ? -1 : Number(left.name > right.name);
  return success({
    oldestPointMs: pointTimeMs(catalog.names[0]),
    topics: topics.sort(byName),
    deletedTopics: deletedTopics.sort(byName),
  });
}
