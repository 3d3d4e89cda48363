import type { Manifest, ManifestPage } from '../format/manifest';
import { encodePage } from '../format/manifest-codec';
import type { RemoteAccess } from '../read-objects';
import type { RemoteResult } from '../remote-result';
import { putVerified } from '../write/put-verified';
import { pageOf, putManifest } from '../write/write-manifest';

/** All segments of a remote log, of which the first has the start offset. */
export interface RebuiltLog extends Pick<Manifest, 'topicName' | 'startOffset' | 'segments'> {
  /** A manifest lists at most this many segments itself, and so does a page. */
  readonly segmentsPerPage: number;
  /** Returns a new name for the commit that is to refer to the manifest. */
  readonly newName: () => string;
}

/** Writes and verifies a manifest and all its pages. */
export async function writeRebuiltManifest(access: RemoteAccess, log: RebuiltLog): Promise<RemoteResult<Manifest>> {
  const { topicName, startOffset, segmentsPerPage, newName } = log;
  const pages: ManifestPage[] = [];
  const segments = [...log.segments];
  while (segments.length > segmentsPerPage) {
    const name = newName();
    const full = segments.splice(0, segmentsPerPage);
    const page = await putVerified(access, { name, kind: 'page', bytes: encodePage(access.partition, name, full) });
    if (!page.ok) return page;
    pages.push(pageOf(name, full));
  }
  const { topicId, partition } = access.partition;
  const manifest = { topicId, partition, name: newName(), topicName, startOffset, pages, segments };
  const written = await putManifest(access, manifest);
  return written.ok ? { ok: true, value: manifest } : written;
}
