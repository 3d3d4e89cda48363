import type { RemoteLogState } from '@milena/model';
import { allSegments, segmentKeys } from './find-segment';
import type { RemoteRange } from './format/manifest';
import { objectKey, partitionPrefix } from './format/object-keys';
import { listObjects } from './list-objects';
import { readManifest, readPage, type RemoteAccess } from './read-objects';
import { isObjectLost, type RemoteResult } from './remote-result';

/**
 * Returns whether the store has the manifest of `state`, and the pages and objects of its segments that have offsets from
 * `from` to before `to`, with their sizes. It reads no records. Fails only if the store does.
 */
export async function hasSegments(
  access: RemoteAccess,
  state: RemoteLogState,
  { from, to }: { readonly from: number; readonly to: number },
): Promise<RemoteResult<boolean>> {
  const overlaps = ({ baseOffset, endOffset }: RemoteRange): boolean => endOffset > from && baseOffset < to;
  const manifest = await readManifest(access, state.manifest);
  const all = manifest.ok
    ? await allSegments({ ...manifest.value, pages: manifest.value.pages.filter(overlaps) }, (page) =>
        readPage(access, page),
      )
    : manifest;
  if (!all.ok) return isObjectLost(all.error) ? { ok: true, value: false } : all;
  const segments = all.value.filter(overlaps);
  const [firstName] = segments.map(({ name }) => name).sort();
  const lastKey = segmentKeys(access.partition, segments).sort().at(-1);
  const listing = await listObjects(access, partitionPrefix(access.partition), firstName, lastKey);
  if (!listing.ok) return listing;
  const sizeOf = (name: string, kind: 'log' | 'index'): number | undefined =>
    listing.value.get(objectKey(access.partition, name, kind));
  const value = segments.every(
    ({ name, sizeBytes, indexBytes }) => sizeOf(name, 'log') === sizeBytes && sizeOf(name, 'index') === indexBytes,
  );
  return { ok: true, value };
}
