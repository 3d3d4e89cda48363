import { quotaKey, type MetadataImage } from '@milena/metadata';
import { failure, success } from '@milena/model';
import { quotaRecords } from '../clients/alter-client-quotas';
import type { Decision } from '../decision';
import { batchDecision, findSyncedLink, mirrorDecision } from './mirror-decision';
import type { MirrorBatchResponse, SyncMirroredQuotasRequest } from './mirror-requests';

/**
 * Sets and removes client quotas like a link's source. The request fails with INVALID_UPDATE_VERSION if the link has
 * changed. A quota fails with DUPLICATE_RESOURCE if this link has not set its present value, and with INVALID_REQUEST if
 * it is invalid.
 */
export function syncMirroredQuotas(
  image: MetadataImage,
  request: SyncMirroredQuotasRequest,
): Decision<MirrorBatchResponse> {
  const { linkId, quotas } = request;
  const link = findSyncedLink(image, request);
  if (!link.ok) return mirrorDecision([], link);
  return batchDecision(quotas, quotaKey, (quota) => {
    const { entity, key, value } = quota;
    const present = image.clientQuota(entity, key);
    if (present === value) return success([]);
    if (present !== undefined && image.mirroredQuotas.get(quotaKey(quota))?.linkId !== linkId)
      return failure('DUPLICATE_RESOURCE', `it is set to ${present} in this cluster`);
    const records = quotaRecords(image, { entity, alterations: [{ key, value }] });
    if (!records.ok || value === undefined) return records;
    return success([...records.value, { type: 'MirroredQuotaRecord', linkId, entity, key }]);
  });
}
