import type { Offset, RemoteLogState } from '@milena/model';
import { allSegments } from './find-segment';
import { objectKey, partitionPrefix } from './format/object-keys';
import { listObjects } from './list-objects';
import { readManifest, readPage, type RemoteAccess } from './read-objects';
import { isObjectLost, type RemoteResult } from './remote-result';

/**
 * Returns whether the store has the manifest of `state`, its pages, and the objects of its segments from the offset
 * `from` on, with their sizes. It reads no records. Fails only if the store does.
 */
export async function hasSegments(
  access: RemoteAccess,
  state: RemoteLogState,
  from: Offset,
): Promise<RemoteResult<boolean>> {
  const manifest = await readManifest(access, state.manifest);
  const all = manifest.ok ? await allSegments(manifest.value, (page) => readPage(access, page)) : manifest;
  if (!all.ok) return isObjectLost(all.error) ? { ok: true, value: false } : all;
  const segments = all.value.filter(({ endOffset }) => endOffset > from);
  const listing = await listObjects(access, partitionPrefix(access.partition), segments[0]?.name);
  if (!listing.ok) return listing;
  const sizeOf = (name: string, kind: 'log' | 'index'): number | undefined =>
    listing.value.get(objectKey(access.partition, name, kind));
  const value = segments.every(
    ({ name, sizeBytes, indexBytes }) => sizeOf(name, 'log') === sizeBytes && sizeOf(name, 'index') === indexBytes,
  );
  return { ok: true, value };
}
