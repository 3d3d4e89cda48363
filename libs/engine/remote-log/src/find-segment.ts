import type { Offset } from '@milena/model';
import type { Manifest, ManifestPage, RemoteRange, RemoteSegment } from './format/manifest';
import { objectKey, type RemotePartition } from './format/object-keys';
import type { RemoteResult } from './remote-result';

/** Returns the segments of a page: `readPage`, or a cache in front of it. */
export type PageLoader = (page: ManifestPage) => Promise<RemoteResult<readonly RemoteSegment[]>>;

/**
 * Finds the first segment that ends after offset `from` and, if `timestamp` is given, has a record with at least that
 * timestamp. Returns undefined if there is none. It loads at most one page for an offset, and two for a timestamp.
 */
export async function findSegment(
  manifest: Manifest,
  { from, timestamp = -1 }: { readonly from: Offset; readonly timestamp?: number },
  loadPage: PageLoader,
): Promise<RemoteResult<RemoteSegment | undefined>> {
  const matches = (range: RemoteRange): boolean => range.endOffset > from && range.maxTimestamp >= timestamp;
  for (const page of manifest.pages) {
    if (!matches(page)) continue;
    const segments = await loadPage(page);
    if (!segments.ok) return segments;
    const found = segments.value.find(matches);
    if (found !== undefined) return { ok: true, value: found };
  }
  return { ok: true, value: manifest.segments.find(matches) };
}

/** Returns the keys of all objects that a manifest refers to, with its own key last. It loads every page. */
export async function referencedKeys(manifest: Manifest, loadPage: PageLoader): Promise<RemoteResult<string[]>> {
  const segments = await allSegments(manifest, loadPage);
  if (!segments.ok) return segments;
  const pages = manifest.pages.map(({ name }) => objectKey(manifest, name, 'page'));
  return {
    ok: true,
    value: [...segmentKeys(manifest, segments.value), ...pages, objectKey(manifest, manifest.name, 'manifest')],
  };
}

/** Returns all segments of a manifest, oldest first. It loads every page. */
export async function allSegments(manifest: Manifest, loadPage: PageLoader): Promise<RemoteResult<RemoteSegment[]>> {
  const all: RemoteSegment[] = [];
  for (const page of manifest.pages) {
    const segments = await loadPage(page);
    if (!segments.ok) return segments;
    all.push(...segments.value);
  }
  return { ok: true, value: [...all, ...manifest.segments] };
}

/** Returns the keys of the `.log` and `.index` objects of segments. */
export function segmentKeys(partition: RemotePartition, segments: readonly RemoteSegment[]): string[] {
  return segments.flatMap(({ name }) => [objectKey(partition, name, 'log'), objectKey(partition, name, 'index')]);
}
