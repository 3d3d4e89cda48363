import { hostname } from 'node:os';
import { nodeRpcs } from '@milena/cluster-protocol';
import { reachableHost, type NodeConfig } from '@milena/config';
import { replicationSettings } from '@milena/config-schema';
import { MILENA_VERSION, PROCESS_ROLES, success } from '@milena/model';
import { LocalNode } from '@milena/node-service';
import {
  createPublicHealthHandler,
  whyNotInSync,
  type MonitorHandler,
  type Service,
  type ServiceTelemetry,
} from '@milena/telemetry';
import { createAutoFormatter } from './auto-format/auto-formatter';
import { sampleEventLoopLoad } from './event-loop-load';
import { createMonitorEndpoint } from './monitor-endpoint';
import { nodeDiagnostics } from './node-diagnostics';
import { meterSecurity } from './security/meter-security';
import { NodeSecurity } from './security/node-security';

/** The components from which every service is created. */
export interface ServiceParts {
  readonly config: NodeConfig;
  readonly security: NodeSecurity;
  readonly nodeService: LocalNode;
  readonly outputs: ServiceTelemetry['outputs'];
  /** Called when the process must exit immediately, because its state can no longer be trusted. */
  readonly onFatal: (error: unknown) => void;
  /** Serves `/healthz` and `/readyz` without details, for a service that has a public HTTP listener. */
  readonly healthChecks: MonitorHandler;
}

export interface MonitoredServiceOptions {
  readonly config: NodeConfig;
  readonly telemetry: ServiceTelemetry;
  readonly create: (parts: ServiceParts) => Service;
  readonly onFatal: (error: unknown) => void;
}

/**
 * Creates a service and its monitoring endpoint. The endpoint opens first and closes last, so that a slow start or stop
 * can be observed. If `monitor.listeners` is not set and the default port is in use, only a warning is logged.
 */
export function createMonitoredService({ config, telemetry, create, onFatal }: MonitoredServiceOptions): Service {
  const { outputs } = telemetry;
  outputs.meter.gauge('milena_build_info', 'Always 1; the label is the version that this process runs.', () => [
    { labels: { version: MILENA_VERSION }, value: 1 },
  ]);
  // The service needs the handler and the handler needs the service, so the handler is created at the first request.
  let publicHandler: MonitorHandler | undefined;
  const healthChecks: MonitorHandler = (request, response) =>
    (publicHandler ??= createPublicHealthHandler(service))(request, response);
  const security = new NodeSecurity(config, outputs.logger);
  meterSecurity(outputs.meter, security);
  const nodeService = createLocalNode(security, telemetry, () => whyNotInSync(service));
  nodeService.handle(nodeRpcs.getDiagnostics, async () => success(await nodeDiagnostics(config.server, telemetry)));
  const createService = (): Service => create({ config, security, nodeService, outputs, onFatal, healthChecks });
  // A broker or controller can be created only from formatted storage. Until then, the formatter takes its place.
  const formatter = createAutoFormatter(config, security, outputs.logger);
  let service = formatter ?? createService();
  let handler = telemetry.monitor(service);
  const endpoint = createMonitorEndpoint(security, outputs, (request, response) => handler(request, response));
  let isStopping = false;
  return {
    isReady: () => service.isReady(),
    whyNotReady: () => service.whyNotReady(),
    whyNotInSync: () => whyNotInSync(service),
    // The monitor handler calls the wrapped service itself.
    checkRestart: undefined,
    async start() {
      outputs.logger.info('starting', { version: MILENA_VERSION });
      await endpoint.open();
      if (!isStopping) await formatter?.start();
      if (isStopping) return;
      if (formatter !== undefined) {
        service = createService();
        handler = telemetry.monitor(service);
      }
      await service.start();
    },
    async stop(onProgress) {
      isStopping = true;
      await service.stop(onProgress);
      await endpoint.close();
      security.auditLog.close();
      await telemetry.stop();
    },
  };
}

function createLocalNode(
  security: NodeSecurity,
  { logging, outputs }: ServiceTelemetry,
  reason: () => string | undefined,
): LocalNode {
  const { config } = security;
  const { nodeId, roles, server } = config;
  const identity = {
    nodeId,
    roles: PROCESS_ROLES.filter((role) => roles[role]).sort(),
    version: MILENA_VERSION,
    startTimeMs: Date.now(),
    hostname: hostname(),
    host: reachableHost(config) ?? hostname(),
    supervisedIds: config.supervisedIds,
  };
  const checkedSettings = () => ({
    replicationSettings: replicationSettings(server, roles),
    certificateExpiries: security.certificateExpiries(),
  });
  const eventLoopLoad = sampleEventLoopLoad();
  return new LocalNode({
    identity,
    whyNotInSync: reason,
    checkedSettings,
    eventLoopLoad,
    logging,
    logger: outputs.logger,
  });
}
