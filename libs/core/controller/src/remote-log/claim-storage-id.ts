import { REMOTE_STORAGE_FEATURE, type MetadataImage } from '@milena/metadata';
import { failure, success, type Result, type Uuid } from '@milena/model';
import { checkBrokerEpoch } from '../cluster/check-broker-epoch';
import { decide, type Decision } from '../decision';

/** ClaimStorageId request. */
export interface ClaimStorageIdRequest {
  readonly principal: string;
  readonly brokerId: number;
  readonly brokerEpoch: number;
  /** A random id. */
  readonly storageId: Uuid;
}

/**
 * Sets the cluster's storage id unless it has one, and responds with the id that holds. Fails with UNSUPPORTED_VERSION
 * until `remote.storage.version` is 1, which it cannot be before a migration from ZooKeeper is finalized.
 */
export function claimStorageId(image: MetadataImage, request: ClaimStorageIdRequest): Decision<Result<Uuid>> {
  const sender = checkBrokerEpoch(image, request);
  if (!sender.ok) return decide([], sender);
  if (image.featureLevel(REMOTE_STORAGE_FEATURE) === 0)
    return decide([], failure('UNSUPPORTED_VERSION', `tiered storage requires ${REMOTE_STORAGE_FEATURE} 1`));
  if (image.remoteStorage !== undefined) return decide([], success(image.remoteStorage.storageId));
  const { storageId } = request;
  const unused = { generation: 0, ownerTag: '00000000', heartbeat: '', previousHeartbeat: '' };
  return decide([{ type: 'RemoteStorageRecord', storageId, ...unused, isRetentionPaused: false }], success(storageId));
}
