import type { Offset } from '@milena/model';
import { segmentKeys, type PageLoader } from '../find-segment';
import { combineRanges, type Manifest, type ManifestPage, type RemoteSegment } from '../format/manifest';
import { encodeManifest, encodePage } from '../format/manifest-codec';
import { objectKey } from '../format/object-keys';
import type { RemoteAccess } from '../read-objects';
import { isObjectLost, type RemoteResult } from '../remote-result';
import { putVerified } from './put-verified';

/** How the next manifest differs from the committed one. At least one segment must end after `startOffset`. */
export interface ManifestChange {
  /** Undefined if the remote log is empty. */
  readonly previous: Manifest | undefined;
  readonly loadPage: PageLoader;
  readonly name: string;
  readonly topicName: string;
  /** The new manifest drops the segments that end at or below this offset. */
  readonly startOffset: Offset;
  /** The segment to append, which begins where the previous manifest ends. */
  readonly added: RemoteSegment | undefined;
  /** A manifest lists at most this many segments itself, and then moves them to a page. */
  readonly segmentsPerPage: number;
}

/** A manifest that is in the store, but not yet committed. */
export interface WrittenManifest {
  readonly manifest: Manifest;
  /** The objects that become garbage if the manifest is committed. */
  readonly replacedKeys: readonly string[];
}

interface Retained {
  readonly pages: ManifestPage[];
  readonly segments: RemoteSegment[];
  readonly replacedKeys: string[];
}

/** Writes and verifies the next manifest, and a page if one is full. It loads only the pages that lose segments. */
export async function writeManifest(
  access: RemoteAccess,
  change: ManifestChange,
): Promise<RemoteResult<WrittenManifest>> {
  const { name, topicName, startOffset, added, segmentsPerPage } = change;
  const retained = await dropBelowStart(change);
  if (!retained.ok) return retained;
  const { pages, segments, replacedKeys } = retained.value;
  if (added !== undefined && segments.length >= segmentsPerPage) {
    const full = segments.splice(0);
    const page = await putVerified(access, { name, kind: 'page', bytes: encodePage(access.partition, name, full) });
    if (!page.ok) return page;
    pages.push(pageOf(name, full));
  }
  if (added !== undefined) segments.push(added);
  const { topicId, partition } = access.partition;
  const manifest = { topicId, partition, name, topicName, startOffset, pages, segments };
  const written = await putManifest(access, manifest);
  return written.ok ? { ok: true, value: { manifest, replacedKeys } } : written;
}

/** Writes and verifies the object of a manifest. The same manifest always gives the same bytes. */
export function putManifest(access: RemoteAccess, manifest: Manifest): Promise<RemoteResult<void>> {
  return putVerified(access, { name: manifest.name, kind: 'manifest', bytes: encodeManifest(manifest) });
}

async function dropBelowStart({ previous, startOffset, loadPage }: ManifestChange): Promise<RemoteResult<Retained>> {
  if (previous === undefined) return { ok: true, value: { pages: [], segments: [], replacedKeys: [] } };
  const pages: ManifestPage[] = [];
  const replacedKeys = [objectKey(previous, previous.name, 'manifest')];
  const retain = (segments: readonly RemoteSegment[]): RemoteSegment[] => {
    const dropped = segments.filter(({ endOffset }) => endOffset <= startOffset);
    replacedKeys.push(...segmentKeys(previous, dropped));
    return segments.slice(dropped.length);
  };
  for (const page of previous.pages) {
    const loaded =
      page.baseOffset < startOffset && startOffset > previous.startOffset ? await loadPage(page) : undefined;
    // A lost page must not stop retention and uploads. A sweep finds its segments once the whole page is dropped.
    if (loaded?.ok === false && !isObjectLost(loaded.error)) return loaded;
    const rest = loaded?.ok === true ? retain(loaded.value) : undefined;
    if (page.endOffset <= startOffset) replacedKeys.push(objectKey(previous, page.name, 'page'));
    else pages.push(rest === undefined ? page : pageOf(page.name, rest));
  }
  return { ok: true, value: { pages, segments: retain(previous.segments), replacedKeys } };
}

/** Returns the reference to a page with these segments. */
export function pageOf(name: string, segments: readonly RemoteSegment[]): ManifestPage {
  return { ...combineRanges(name, segments), segmentCount: segments.length };
}
