import { failure, offset, success, type RemoteLogState, type Result } from '@milena/model';
import {
  findSegment,
  isObjectLost,
  readCommittedManifest,
  readIndex,
  readPage,
  type RemoteAccess,
  type RemoteError,
} from '@milena/remote-log';
import type { RestartPoint } from '@milena/replica-manager';
import type { StoreOwnership } from './store/store-ownership';

/** Implements `RemoteLogs.restartPoint`: downloads the index of one segment of a remote log that is not empty. */
export async function readRestartPoint(
  access: RemoteAccess,
  { state, from }: { readonly state: RemoteLogState; readonly from: number },
  ownership: Pick<StoreOwnership, 'check'>,
): Promise<Result<RestartPoint>> {
  // With a wrong URL or an unmounted volume, every object is missing, and none is lost.
  const failed = async (error: RemoteError): Promise<Result<never>> =>
    failure(
      isObjectLost(error) && (await ownership.check()) ? 'CORRUPT_MESSAGE' : 'KAFKA_STORAGE_ERROR',
      error.message,
    );
  const manifest = await readCommittedManifest(access, state);
  if (!manifest.ok) return failed(manifest.error);
  const last = manifest.value.segments.at(-1);
  if (last?.endOffset !== state.endOffset)
    return failed({
      kind: 'corrupt',
      message: `The manifest ${state.manifest} does not end at offset ${state.endOffset}.`,
    });
  const lastOffset = offset(Math.max(state.startOffset, Math.min(from, state.endOffset) - 1));
  const found = await findSegment(manifest.value, { from: lastOffset }, (page) => readPage(access, page));
  if (!found.ok) return failed(found.error);
  const segment = found.value ?? last;
  const index = await readIndex(access, segment);
  if (index.ok) return success({ ...index.value, endOffset: segment.endOffset });
  const advice = isObjectLost(index.error)
    ? " Without this index, a follower waits for the partition's next upload."
    : '';
  return failed({ ...index.error, message: index.error.message + advice });
}
