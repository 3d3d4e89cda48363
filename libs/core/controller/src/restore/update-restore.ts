import { REMOTE_STORAGE_FEATURE, type MetadataImage, type MetadataRecord, type RestoreState } from '@milena/metadata';
import { failure, NO_OFFSET, ZERO_OFFSET, success, type Offset, type ProducerId, type Result } from '@milena/model';
import type { Decision } from '../decision';
import { withNewGeneration } from '../remote-log/update-remote-storage';

/** UpdateRestore request: begins the restore from a backup or, with `isComplete`, completes it. */
export interface UpdateRestoreRequest extends RestoreState {
  readonly principal: string;
  /** The first producer id that the cluster may issue. It must be above every id in the restored records. */
  readonly nextProducerId: ProducerId;
  readonly validateOnly: boolean;
  readonly timeoutMs: number;
}

/** The response to a request of a restore. */
export interface RestoreResponse<Value> {
  readonly result: Result<Value>;
  /** Offset of the last metadata record written for the request; NO_OFFSET if none was written. */
  readonly metadataOffset: Offset;
}

/**
 * Begins, resumes or completes the cluster's one restore (decision 87). Its beginning pauses retention. Fails with
 * UNSUPPORTED_VERSION without `remote.storage.version`, and with POLICY_VIOLATION if the cluster has been restored, is
 * being restored from another source, or has issued producer ids.
 */
export function updateRestore(image: MetadataImage, request: UpdateRestoreRequest): Decision<RestoreResponse<null>> {
  const records = restoreRecords(image, request);
  return {
    records: records.ok && !request.validateOnly ? records.value : [],
    respond: (appended) => ({
      result: records.ok ? success(null) : records,
      metadataOffset: appended?.lastOffset ?? NO_OFFSET,
    }),
  };
}

function restoreRecords(image: MetadataImage, request: UpdateRestoreRequest): Result<readonly MetadataRecord[]> {
  const { sourceUrl, generation, isComplete, recoveryPoint, asOfMs, nextProducerId } = request;
  const { restore, remoteStorage } = image;
  if (image.featureLevel(REMOTE_STORAGE_FEATURE) === 0)
    return failure('UNSUPPORTED_VERSION', `a restore requires the feature ${REMOTE_STORAGE_FEATURE} at level 1`);
  if (restore !== undefined) {
    if (restore.isComplete && !isComplete)
      return failure('POLICY_VIOLATION', `this cluster has already been restored from ${restore.sourceUrl}`);
    if (restore.sourceUrl !== sourceUrl)
      return failure('POLICY_VIOLATION', `this cluster has begun a restore from ${restore.sourceUrl}`);
    return success(isComplete && !restore.isComplete ? [{ type: 'RestoreRecord', ...restore, isComplete }] : []);
  }
  if (isComplete) return failure('INVALID_REQUEST', 'no restore has begun');
  // A broker would take a new producer's batch for a duplicate of a restored one with the same id, and drop it.
  if (image.nextProducerId > 0) {
    return failure(
      'POLICY_VIOLATION',
      'producers have connected to this cluster, and got ids that the restored records also contain; restore into a newly formatted cluster, and keep clients away from it',
    );
  }
  if (remoteStorage === undefined) return failure('INVALID_REQUEST', 'the cluster has no storage id yet');
  // The source's producers may continue their sequence numbers in partitions that are restored without records.
  const deletedTopics = { firstProducerId: nextProducerId, nameHashes: [] };
  return success([
    { type: 'RestoreRecord', sourceUrl, generation, isComplete, recoveryPoint, asOfMs },
    { type: 'RemoteStorageRecord', ...withNewGeneration(remoteStorage) },
    { type: 'ProducerIdsRecord', brokerId: 0, brokerEpoch: ZERO_OFFSET, nextProducerId, deletedTopics },
  ]);
}
