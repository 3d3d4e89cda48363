import { failure, success, type Result } from '@milena/model';
import { forEachConcurrently } from '@milena/platform';
import { listObjects, partitionPrefix } from '@milena/remote-log';
import { storeFailure } from '../store-failure';
import { findRemoteLog, type FoundRemoteLog, type RemoteLogQuery } from './find-remote-log';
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
  query: RemoteLogQuery,
  onCopied: () => void,
): Promise<Result<FoundRemoteLog>> {
  const { store, source, signal } = pass;
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt += 1) {
    const copies = await listObjects(pass, partitionPrefix(query.partition));
    if (!copies.ok) return storeFailure(copies.error);
    const found = await findRemoteLog(query, signal);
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
