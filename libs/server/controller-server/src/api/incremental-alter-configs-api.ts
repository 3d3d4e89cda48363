import { incrementalAlterConfigsRpc } from '@milena/cluster-protocol';
import {
  incrementalAlterConfigs,
  type IncrementalAlterConfigsRequest,
  type AlterConfigsResponse,
} from '@milena/controller';
import type { ControllerApi } from './controller-api';
import { logAlteredConfigs } from './log-altered-configs';

/** The controller's handler of IncrementalAlterConfigs requests. */
export const incrementalAlterConfigsApi: ControllerApi<IncrementalAlterConfigsRequest, AlterConfigsResponse> = {
  rpc: incrementalAlterConfigsRpc,
  async handle(controller, request, origin) {
    const { defaults, options } = controller;
    const context = { defaults, server: options.config.server };
    const result = await controller.submit((image) => incrementalAlterConfigs(image, request, context), {
      operation: 'alter configs incrementally',
      timeoutMs: request.timeoutMs,
      ...origin,
    });
    if (result.ok && !request.validateOnly) logAlteredConfigs(options.platform.logger, result.value);
    return result;
  },
};
