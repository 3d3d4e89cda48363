import type { AdminCall } from '@milena/admin-api';
import type { Rpc } from '@milena/cluster-protocol';
import type { MirrorResponse } from '@milena/controller';
import { success, type Result } from '@milena/model';
import type { ChangeRequest, GatewayContext } from '../gateway-context';
import { metadataOffsetField } from '../metadata-offset-field';

/** Sends a change of links or mirror topics to the controller. Returns the `metadata_offset` field of the response. */
export async function changeMirrors<Request extends ChangeRequest>(
  context: GatewayContext,
  rpc: Rpc<Request, MirrorResponse>,
  request: Omit<Request, keyof ChangeRequest>,
  call: AdminCall,
): Promise<Result<{ readonly metadataOffset?: bigint }>> {
  const response = await context.change(rpc, request, call);
  if (!response.ok) return response;
  const { result, metadataOffset } = response.value;
  return result.ok ? success(metadataOffsetField(metadataOffset)) : result;
}
