import type { RemoteLogState } from '@milena/model';
import {
  objectKey,
  parseObjectKey,
  partitionPrefix,
  readPage,
  referencedKeys,
  type Manifest,
  type RemoteAccess,
  type RemoteResult,
} from '@milena/remote-log';
import { classifyObject } from './classify-object';

/** What a listing of a partition's objects found. */
export interface Sweep {
  readonly garbage: readonly string[];
  /** Whether the leader has written objects that only its next commit can turn into garbage. */
  readonly hasUndecided: boolean;
  /** Whether the manifest was not listed, because it is lost or a later commit has replaced it. */
  readonly lacksManifest: boolean;
}

/** A committed state, its manifest unless the remote log is empty, and the epoch of the leader that has seen it. */
export interface CommittedLog {
  readonly leaderEpoch: number;
  readonly state: RemoteLogState;
  readonly manifest: Manifest | undefined;
}

/**
 * Lists the objects of a partition and returns those that no commit can refer to. Later commits do not invalidate the
 * result. Keys that Milena does not write are ignored.
 */
export async function findGarbage(
  access: RemoteAccess,
  { leaderEpoch, state, manifest }: CommittedLog,
): Promise<RemoteResult<Sweep>> {
  const referenced =
    manifest === undefined ? undefined : await referencedKeys(manifest, (page) => readPage(access, page));
  if (referenced?.ok === false) return referenced;
  const live = new Set(referenced?.value);
  const sweep = { garbage: [] as string[], hasUndecided: false, lacksManifest: manifest !== undefined };
  const manifestKey = objectKey(access.partition, state.manifest, 'manifest');
  for (let after: string | undefined, hasMore = true; hasMore;) {
    const page = await access.store.list(partitionPrefix(access.partition), after, access.signal);
    if (!page.ok) return page;
    for (const { key } of page.value.objects) {
      if (key === manifestKey) sweep.lacksManifest = false;
      const parsed = live.has(key) ? undefined : parseObjectKey(key);
      const kind = parsed === undefined ? undefined : classifyObject(parsed, { leaderEpoch, version: state.version });
      if (kind === 'garbage') sweep.garbage.push(key);
      if (kind === 'undecided') sweep.hasUndecided = true;
      if (kind === 'lost-commit') {
        const message = `The object ${key} is newer than version ${state.version} in the metadata log, which has lost commits. No unreferenced object of the partition is deleted.`;
        return { ok: false, error: { kind: 'corrupt', message } };
      }
    }
    after = page.value.objects.at(-1)?.key ?? after;
    ({ hasMore } = page.value);
  }
  return { ok: true, value: sweep };
}
