import { changeMetadata } from '@milena/broker-lifecycle';
import { unregisterControllerRpc } from '@milena/cluster-protocol';
import { unregisterController } from '@milena/kafka-protocol';
import type { NodeApiHandler } from '../api-handler';
import { errorFields } from '../error-fields';

/** The request has no timeout field, so use Kafka's default request timeout. */
const TIMEOUT_MS = 30_000;

/** UnregisterController: forwarded to the active controller. */
export const unregisterControllerApi: NodeApiHandler<typeof unregisterController> = {
  api: unregisterController,
  async handle({ controllerId }, context) {
    const request = { principal: context.connection.principal, controllerId, timeoutMs: TIMEOUT_MS };
    const response = await changeMetadata(context, unregisterControllerRpc, request);
    return { throttleTimeMs: 0, ...errorFields(response.ok ? response.value.result : response) };
  },
};
