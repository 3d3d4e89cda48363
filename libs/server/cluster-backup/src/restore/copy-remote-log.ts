import { failure, success, type Result } from '@milena/model';
import { forEachConcurrently } from '@milena/platform';
import { copySegment, listObjects, partitionPrefix, segmentKeys, type RemotePartition } from '@milena/remote-log';
import { storeFailure } from '../store-failure';
import { findPointLog, type PointLogQuery } from './find-point-log';
import type { FoundRemoteLog } from './find-remote-log';
import type { RestorePass } from './restore-pass';

const CONCURRENT_COPIES = 4;
/** Each attempt copies only what the source has uploaded during the one before, so they get shorter. */
const ATTEMPTS_MAX = 10;

/**
 * Copies the remote log of a partition from the source to this cluster's prefix, inside the store. It skips the objects
 * that an earlier attempt has copied. If the source deletes an object meanwhile, it continues with a newer manifest.
 */
export async function copyRemoteLog(
  pass: RestorePass,
  query: PointLogQuery,
  onCopied: () => void,
): Promise<Result<FoundRemoteLog>> {
  const { store, source, signal } = pass;
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt += 1) {
    const copies = await listObjects(pass, partitionPrefix(query.partition));
    if (!copies.ok) return storeFailure(copies.error);
    const found = await findPointLog(query, signal);
    if (!found.ok) return storeFailure(found.error);
    const missing = [...found.value.objects].filter(([key, sizeBytes]) => copies.value.get(key) !== sizeBytes);
    let isOutdated = false;
    // The order is that in which the source deletes: the manifest at the next commit, then the oldest segments.
    const copied = await forEachConcurrently(missing, CONCURRENT_COPIES, async ([key]) => {
      const copy = await store.copyFrom(source, key, signal);
      if (!copy.ok && copy.error.kind !== 'not-found') return storeFailure(copy.error);
      isOutdated ||= !copy.ok;
      onCopied();
      return success(undefined);
    });
    if (!copied.ok) return copied;
    if (!isOutdated) return success(found.value);
  }
  const prefix = `${source.url}/${partitionPrefix(query.partition)}`;
  return failure('KAFKA_STORAGE_ERROR', `The source deletes the objects below ${prefix} faster than they are copied.`);
}

/** Copies a remote log of this cluster's store to a topic with another id. The copy still needs its manifest. */
export async function copyToTopic(
  { store, signal }: RestorePass,
  { source, partition }: { readonly source: RemotePartition; readonly partition: RemotePartition },
  found: FoundRemoteLog,
): Promise<Result<FoundRemoteLog>> {
  const segments = found.segments.filter(({ endOffset }) => endOffset > found.state.startOffset);
  const copied = await forEachConcurrently([...segments.entries()], CONCURRENT_COPIES, async ([at, segment]) => {
    // The loss of such a segment has been reported, and accepted.
    if (!segmentKeys(source, [segment]).every((key) => found.objects.has(key))) return success(undefined);
    // The log continues with the producer state of its last segment, and a new topic must have none (decision 99).
    const clearsProducers = at === segments.length - 1;
    const copy = await copySegment({ store, partition, signal }, source, segment, { clearsProducers });
    if (copy.ok) segments[at] = copy.value;
    return copy.ok ? copy : storeFailure(copy.error);
  });
  return copied.ok ? success({ ...found, segments, needsManifest: segments.length > 0 }) : copied;
}
