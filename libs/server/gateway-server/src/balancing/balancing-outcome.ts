import type { BalancingResponse } from '@milena/controller';
import { success, type Result } from '@milena/model';
import { metadataOffsetField } from '../metadata-offset-field';

/** Converts the controller's response to a balancing request to its error, or to the `metadata_offset` field. */
export function balancingOutcome(response: Result<BalancingResponse>): Result<{ readonly metadataOffset?: bigint }> {
  if (!response.ok) return response;
  const { result, metadataOffset } = response.value;
  if (!result.ok) return result;
  return success(metadataOffsetField(metadataOffset));
}
