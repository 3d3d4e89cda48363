import { pushTelemetry } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import type { ApiHandler } from '../api-handler';

/** PushTelemetry (KIP-714): exposes the client's metrics among this broker's metrics. */
export const pushTelemetryApi: ApiHandler<typeof pushTelemetry> = {
  api: pushTelemetry,
  async handle(request, { clientTelemetry, connection, clientId }) {
    const { clientInstanceId: instanceId, subscriptionId, terminating: isLast, compressionType, metrics } = request;
    const push = { instanceId, subscriptionId, isLast, compressionType, metrics };
    const outcome = await clientTelemetry.push(push, { connection, clientId });
    return { throttleTimeMs: 0, errorCode: outcome.ok ? 0 : errorCode(outcome.error.code) };
  },
};
