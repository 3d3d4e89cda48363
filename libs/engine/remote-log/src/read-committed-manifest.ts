import type { RemoteLogState } from '@milena/model';
import { allSegments } from './find-segment';
import type { Manifest } from './format/manifest';
import { parseObjectKey, partitionPrefix } from './format/object-keys';
import { listObjects } from './list-objects';
import { readManifest, readPage, type RemoteAccess } from './read-objects';
import type { RemoteResult } from './remote-result';

/**
 * Downloads the manifest of `state`, for reading records. A copy of a cluster refers to a manifest that the original has
 * long deleted. The result is then the part of the original's newest manifest that both have, which may start later.
 */
export async function readCommittedManifest(
  access: RemoteAccess,
  state: RemoteLogState,
): Promise<RemoteResult<Manifest>> {
  const own = await readManifest(access, state.manifest);
  if (own.ok || own.error.kind !== 'not-found') return own;
  const later = await listObjects(access, partitionPrefix(access.partition), state.manifest);
  if (!later.ok) return later;
  const newest = [...later.value.keys()].map(parseObjectKey).findLast((key) => key?.kind === 'manifest');
  const manifest = newest === undefined ? own : await readManifest(access, newest.name);
  if (!manifest.ok) return manifest;
  const all = await allSegments(manifest.value, (page) => readPage(access, page));
  if (!all.ok) return all;
  // Names sort by version, so these segments were uploaded before the copy was taken.
  const segments = all.value.filter(({ name }) => name <= state.manifest);
  const last = segments.at(-1);
  if (last?.endOffset !== state.endOffset || last.lastEpoch !== state.lastEpoch) return own;
  return { ok: true, value: { ...manifest.value, name: state.manifest, pages: [], segments } };
}
