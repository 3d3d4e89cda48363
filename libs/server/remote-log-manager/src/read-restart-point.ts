import { failure, success, type RemoteLogState, type Result } from '@milena/model';
import { readIndex, readManifest, type RemoteAccess } from '@milena/remote-log';
import type { RestartPoint } from '@milena/replica-manager';

/** Downloads the index of the last segment of a remote log that is not empty. */
export async function readRestartPoint(access: RemoteAccess, state: RemoteLogState): Promise<Result<RestartPoint>> {
  const manifest = await readManifest(access, state.manifest);
  if (!manifest.ok) return failure('KAFKA_STORAGE_ERROR', manifest.error.message);
  const last = manifest.value.segments.at(-1);
  if (last?.endOffset !== state.endOffset)
    return failure('KAFKA_STORAGE_ERROR', `The manifest ${state.manifest} does not end at offset ${state.endOffset}.`);
  const index = await readIndex(access, last);
  return index.ok ? success(index.value) : failure('KAFKA_STORAGE_ERROR', index.error.message);
}
