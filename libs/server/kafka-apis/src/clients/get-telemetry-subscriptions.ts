import { getTelemetrySubscriptions } from '@milena/kafka-protocol';
import { errorCode, ZERO_UUID } from '@milena/model';
import { ACCEPTED_COMPRESSION_TYPES } from '../client-metrics/client-telemetry';
import type { ApiHandler } from '../api-handler';

/** GetTelemetrySubscriptions (KIP-714): requests cumulative rather than delta sums, as Prometheus expects. */
export const getTelemetrySubscriptionsApi: ApiHandler<typeof getTelemetrySubscriptions> = {
  api: getTelemetrySubscriptions,
  handle({ clientInstanceId }, { clientTelemetry, connection, clientId }) {
    const subscription = clientTelemetry.subscribe(clientInstanceId, { connection, clientId });
    const { instanceId, id, intervalMs, metrics } = subscription.ok
      ? subscription.value
      : { instanceId: ZERO_UUID, id: 0, intervalMs: 0, metrics: [] };
    return {
      throttleTimeMs: 0,
      errorCode: subscription.ok ? 0 : errorCode(subscription.error.code),
      clientInstanceId: instanceId,
      subscriptionId: id,
      acceptedCompressionTypes: subscription.ok ? ACCEPTED_COMPRESSION_TYPES : [],
      pushIntervalMs: intervalMs,
      telemetryMaxBytes: subscription.ok ? clientTelemetry.pushBytesMax : 0,
      deltaTemporality: false,
      requestedMetrics: metrics,
    };
  },
};
