import { changeMetadata } from '@milena/broker-lifecycle';
import { unregisterBrokerRpc } from '@milena/cluster-protocol';
import { unregisterBroker } from '@milena/kafka-protocol';
import type { NodeApiHandler } from '../api-handler';
import { errorFields } from '../error-fields';

/** The request has no timeout field, so use Kafka's default request timeout. */
const TIMEOUT_MS = 30_000;

/**
 * UnregisterBroker: forwarded to the active controller. Responds once this node's metadata image no longer contains the
 * broker.
 */
export const unregisterBrokerApi: NodeApiHandler<typeof unregisterBroker> = {
  api: unregisterBroker,
  async handle({ brokerId }, context) {
    const { principal } = context.connection;
    const response = await changeMetadata(context, unregisterBrokerRpc, { principal, brokerId, timeoutMs: TIMEOUT_MS });
    return { throttleTimeMs: 0, ...errorFields(response.ok ? response.value.result : response) };
  },
};
