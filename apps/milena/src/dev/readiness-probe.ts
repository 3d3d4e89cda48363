import type { ClientSecurity } from '@milena/cli-runtime/kafka';
import { Health, HealthCheckResponse_ServingStatus as ServingStatus } from '@milena/proto/health/v1/health';
import { createGrpcConnector, createServiceClient } from '@milena/rpc';
import type { Endpoint } from '@milena/model';

const HEALTH_CHECK_TIMEOUT_MS = 1_000;

/** Checks repeatedly whether one service is ready. */
export interface ReadinessProbe {
  isReady(): Promise<boolean>;
  close(): void;
}

/** Creates a probe that calls the gRPC health service of another process. */
export function createHealthProbe(endpoint: Endpoint, security?: ClientSecurity): ReadinessProbe {
  const tls = security?.tls && { ...security.tls, serverUri: undefined, onFailed() {} };
  const channel = createGrpcConnector({ tls, tracer: undefined, meter: undefined }).connect(endpoint, 'health');
  const client = createServiceClient(channel, Health);
  return {
    async isReady() {
      const outcome = await client.check({}, { timeoutMs: HEALTH_CHECK_TIMEOUT_MS });
      return outcome.ok && outcome.value.status === ServingStatus.SERVING;
    },
    close: () => channel.close(),
  };
}
