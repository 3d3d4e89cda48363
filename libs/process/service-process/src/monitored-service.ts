import { AllowedHosts } from '@milena/authentication';
import type { NodeConfig } from '@milena/config';
import { endpointText, MILENA_VERSION, type Endpoint } from '@milena/model';
import { NodeSecurity } from '@milena/node-security';
import type { Logger } from '@milena/platform';
import {
  createMonitorServer,
  type MonitorHandler,
  type MonitorServer,
  type Service,
  type ServiceTelemetry,
} from '@milena/telemetry';

/** What a service is made from, whichever it is. */
export interface ServiceParts {
  readonly config: NodeConfig;
  readonly security: NodeSecurity;
  readonly outputs: ServiceTelemetry['outputs'];
  /** Called when the process must end at once, because its state can no longer be trusted. */
  readonly onFatal: (error: unknown) => void;
  /** The monitor's pages, for a service with an HTTP listener of its own. */
  readonly monitor: MonitorHandler;
}

/** What a monitored service is made from. */
export interface MonitoredServiceOptions {
  readonly config: NodeConfig;
  readonly telemetry: ServiceTelemetry;
  readonly create: (parts: ServiceParts) => Service;
  readonly onFatal: (error: unknown) => void;
}

/**
 * A service together with its monitor endpoint: that one opens first and closes last, so that a start or a stop that takes
 * its time can be watched. When `monitor.listeners` was not given, a port that is taken only warns.
 */
export function createMonitoredService({ config, telemetry, create, onFatal }: MonitoredServiceOptions): Service {
  const { outputs } = telemetry;
  outputs.meter.gauge('milena_build_info', 'Always 1; the label is the version that this process runs.', () => [
    { labels: { version: MILENA_VERSION }, value: 1 },
  ]);
  const readiness = {
    isReady: (): boolean => service.isReady(),
    whyNotReady: (): string | undefined => service.whyNotReady?.(),
  };
  const monitor = telemetry.monitor(readiness);
  const security = new NodeSecurity(config, outputs.logger);
  outputs.meter.total(
    'milena_audit_budget_exceeded_total',
    'Audit events suppressed, and administrative changes rejected, because an audit budget was used up.',
    () => security.auditLog.overBudgetCount,
  );
  const service = create({ config, security, outputs, onFatal, monitor });
  const hosts = new AllowedHosts(config, 'MONITOR');
  const checked: MonitorHandler = (request, response) => hosts.reject(request, response) || monitor(request, response);
  const { monitor: endpoint } = config.endpoints;
  const server =
    endpoint === undefined
      ? undefined
      : createMonitorServer(endpoint, checked, { ...outputs, handshake: security.handshake('MONITOR') });
  const isDefault = !config.server.isGiven('monitor.listeners');
  let isStopping = false;
  return {
    ...readiness,
    async start() {
      outputs.logger.info('starting', { version: MILENA_VERSION });
      if (server !== undefined && endpoint !== undefined) await open(server, endpoint, isDefault, outputs.logger);
      if (!isStopping) await service.start();
    },
    async stop() {
      isStopping = true;
      await service.stop();
      await server?.stop();
      security.auditLog.close();
      await telemetry.stop();
    },
  };
}

async function open(server: MonitorServer, endpoint: Endpoint, isDefault: boolean, logger: Logger): Promise<void> {
  try {
    const bound = await server.start();
    if (bound === undefined) return;
    logger.info('metrics, health and readiness are served', { endpoint: endpointText(bound) });
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code;
    const reason = code === 'EADDRINUSE' ? 'is taken by another process' : `cannot be listened on: ${code}`;
    const text = `monitor.listeners: ${endpointText(endpoint)} ${reason}`;
    if (!isDefault) throw new Error(text, { cause: error });
    logger.warn('no monitor endpoint', { reason: `${text}; name another one with monitor.listeners=HTTP://host:port` });
  }
}
