import type { MetadataRecord } from '@milena/metadata';
import { NO_OFFSET, success, type Result } from '@milena/model';
import { decide, type Decision } from '../decision';
import type { BalancingResponse, CancelBalanceRequest } from './balancing-requests';

/** The decision for a balancing request: its records, unless it is rejected or only validates. */
export function balancingDecision(
  { validateOnly }: CancelBalanceRequest,
  records: Result<readonly MetadataRecord[]>,
): Decision<BalancingResponse> {
  if (!records.ok) return decide([], { result: records, metadataOffset: NO_OFFSET });
  return {
    records: validateOnly ? [] : records.value,
    respond: (appended) => ({ result: success(null), metadataOffset: appended?.lastOffset ?? NO_OFFSET }),
  };
}
