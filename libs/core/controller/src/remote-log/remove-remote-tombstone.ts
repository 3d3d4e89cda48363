import type { MetadataImage } from '@milena/metadata';
import { success, type Result, type Uuid } from '@milena/model';
import { checkBrokerEpoch } from '../cluster/check-broker-epoch';
import { decide, type Decision } from '../decision';

/** RemoveRemoteTombstone request. */
export interface RemoveRemoteTombstoneRequest {
  readonly principal: string;
  readonly brokerId: number;
  readonly brokerEpoch: number;
  readonly topicId: Uuid;
}

/** Removes the tombstone of a deleted topic whose objects a broker has deleted. A missing tombstone is not an error. */
export function removeRemoteTombstone(
  image: MetadataImage,
  request: RemoveRemoteTombstoneRequest,
): Decision<Result<null>> {
  const sender = checkBrokerEpoch(image, request);
  if (!sender.ok) return decide([], sender);
  const { topicId } = request;
  const exists = image.remoteTombstones.has(topicId);
  return decide(exists ? [{ type: 'RemoveRemoteTombstoneRecord', topicId }] : [], success(null));
}
