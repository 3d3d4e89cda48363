import { alterClientQuotasRpc } from '@milena/cluster-protocol';
import { alterClientQuotas, type AlterClientQuotasRequest, type AlterClientQuotasResponse } from '@milena/controller';
import type { ControllerApi } from './controller-api';

/** The controller's handler of AlterClientQuotas requests. */
export const alterClientQuotasApi: ControllerApi<AlterClientQuotasRequest, AlterClientQuotasResponse> = {
  rpc: alterClientQuotasRpc,
  async handle(controller, request, origin) {
    const result = await controller.submit((image) => alterClientQuotas(image, request), {
      operation: 'alter client quotas',
      timeoutMs: request.timeoutMs,
      ...origin,
    });
    if (result.ok && result.value.metadataOffset >= 0) {
      controller.options.platform.logger.info('altered client quotas', { entities: request.entries.length });
    }
    return result;
  },
};
