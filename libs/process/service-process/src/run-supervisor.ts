import { withSupervisorAuditLog, type NodeConfig } from '@milena/config';
import { MILENA_VERSION } from '@milena/model';
import {
  createSupervisorTelemetry,
  runService,
  shutdownStallTimeoutMs,
  type SupervisedNodes,
  type SupervisorTelemetry,
} from '@milena/telemetry';
import { createMonitorEndpoint } from './monitor-endpoint';
import { releaseIdleMemory } from './release-idle-memory';
import type { ConfiguredService } from './run-service-process';
import { meterSecurity } from './security/meter-security';
import { NodeSecurity } from './security/node-security';

/** The components from which a supervisor is created. */
export interface SupervisorParts extends Omit<SupervisorTelemetry, 'monitor'> {
  readonly config: NodeConfig;
}

/** Runs nodes as child processes. `start` and `stop` are those of a `Service`. */
export interface SupervisorService extends SupervisedNodes {
  start(): Promise<void>;
  stop(onProgress: () => void): Promise<void>;
  /** Called for each SIGHUP. */
  handleHangup(): void;
}

/**
 * Runs a supervisor until the process exits, with the logging, monitoring endpoint, signal handlers and exit codes of a
 * service. The children log the warnings about the configuration.
 */
export function runSupervisor(
  { service: name, config, pretty, environment }: ConfiguredService,
  create: (parts: SupervisorParts) => SupervisorService,
): void {
  const telemetry = createSupervisorTelemetry({ pretty, environment });
  const { outputs, relayLogLine } = telemetry;
  const { logger } = outputs;
  if (config.server.boolean('idle.memory.release.enable')) releaseIdleMemory(outputs);

  function createMonitored() {
    logger.info('starting', { version: MILENA_VERSION });
    const supervisor = create({ config, outputs, relayLogLine });
    const security = new NodeSecurity(withSupervisorAuditLog(config), logger);
    meterSecurity(outputs.meter, security);
    const endpoint = createMonitorEndpoint(security, outputs, telemetry.monitor(supervisor));
    process.on('SIGHUP', () => supervisor.handleHangup());
    return {
      start: () => endpoint.open().then(() => supervisor.start()),
      async stop(onProgress: () => void) {
        await supervisor.stop(onProgress);
        await endpoint.close();
        security.auditLog.close();
      },
    };
  }

  const stallTimeoutMs = shutdownStallTimeoutMs({ isBroker: true, level: 2 });
  runService(createMonitored, { name, logger, stallTimeoutMs, hangup: 'handled' });
}
