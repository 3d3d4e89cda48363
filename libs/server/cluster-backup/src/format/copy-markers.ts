import { storeGeneration, type MetadataImage } from '@milena/metadata';
import { isUuid, success, type Result, type Uuid } from '@milena/model';
import { BACKUP_PREFIX, listObjects } from '@milena/remote-log';
import type { BackupContext } from '../backup-context';
import { storeFailure } from '../store-failure';

const MARKER_BYTES_MAX = 1024;

/**
 * Returns the key of the object that records that a restore copies segments to `topicId` before that topic exists. Its
 * content is the name of the copied topic. The key has the generation, because a former owner may have created the topic.
 */
export function copyMarkerKey(image: MetadataImage, topicId: Uuid): string {
  return `${BACKUP_PREFIX}copies/${storeGeneration(image)}/${topicId}`;
}

/** Returns the topic ids whose marker has the topic name `name`. */
export async function listCopies(context: BackupContext, name: string): Promise<Result<readonly Uuid[]>> {
  const prefix = copyMarkerKey(context.image(), '');
  const listing = await listObjects(context, prefix);
  if (!listing.ok) return storeFailure(listing.error);
  const topicIds: Uuid[] = [];
  for (const [key, sizeBytes] of listing.value) {
    const topicId = key.slice(prefix.length);
    if (!isUuid(topicId) || sizeBytes > MARKER_BYTES_MAX) continue;
    const marker = await context.store.get(key, MARKER_BYTES_MAX, context.signal);
    if (!marker.ok && marker.error.kind !== 'not-found') return storeFailure(marker.error);
    if (marker.ok && Buffer.from(name).equals(marker.value)) topicIds.push(topicId);
  }
  return success(topicIds);
}
