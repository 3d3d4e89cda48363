import { incrementalAlterConfigsRpc } from '@milena/cluster-protocol';
import type { ConfigResource } from '@milena/metadata';
import { failure, success, type Result } from '@milena/model';
import type { AdminCall } from '../admin-method';
import { configChanges } from '../config-changes';
import type { GatewayContext } from '../gateway-context';
import { metadataOffsetField } from '../metadata-offset-field';

type UpdateFields = Parameters<typeof configChanges>[0] & { readonly name: string; readonly validateOnly: boolean };

/** Sends the config changes of one broker or group to the active controller, which validates them. */
export async function updateConfigs(
  context: GatewayContext,
  resource: ConfigResource,
  request: UpdateFields,
  call: AdminCall,
): Promise<Result<{ readonly metadataOffset?: bigint }>> {
  const changes = configChanges(request);
  const { name, validateOnly } = request;
  const resources = [{ resource, changes }];
  const response = await context.change(incrementalAlterConfigsRpc, { resources, validateOnly }, call);
  if (!response.ok) return response;
  const { resources: results, metadataOffset } = response.value;
  const result = results[0]?.result ?? failure('UNKNOWN_SERVER_ERROR', `the controller returned no result for ${name}`);
  if (!result.ok) return { ok: false, error: { ...result.error, about: { [resource.type.toLowerCase()]: name } } };
  return success(metadataOffsetField(metadataOffset));
}
