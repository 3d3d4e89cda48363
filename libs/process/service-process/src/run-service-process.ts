import { hostname } from 'node:os';
import { loadConfig, serviceArguments, type NodeConfig } from '@milena/config';
import { MILENA_VERSION, NO_NODE, SERVICES, type ProcessRole } from '@milena/model';
import type { Logger } from '@milena/platform';
import { brokerModuleProblems, sizeThreadPool } from '@milena/platform-node';
import { allowSlowConnections } from '@milena/platform-node/allow-slow-connections';
import {
  createLogger,
  createServiceTelemetry,
  logLevel,
  runService,
  shutdownStallTimeoutMs,
  whyNotInSync,
  whyNotReady,
  type Service,
  type ServiceTelemetry,
} from '@milena/telemetry';
import { growYoungGenerationUnderLoad } from './grow-young-generation';
import { createMonitoredService, type ServiceParts } from './monitored-service';
import { nodeNameInTraces } from './node-name-in-traces';
import { releaseIdleMemory } from './release-idle-memory';
import { serviceHelp } from './service-help';

/** Creates a service. Throws if the service cannot run with this configuration on this machine. */
export type CreateService = (parts: ServiceParts) => Service;

/**
 * Adds the node id to a configuration that has none, for example from ZooKeeper. Returns any other configuration
 * unchanged.
 */
export type Identify = (config: NodeConfig, logger: Logger) => Promise<NodeConfig>;

/** A service with its validated configuration and its logging options. */
export interface ConfiguredService {
  /** Name of the service in logs and fatal error messages. */
  readonly service: string;
  readonly config: NodeConfig;
  readonly warnings: readonly string[];
  /** Whether to log human-readable lines instead of JSON. */
  readonly pretty: boolean;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly create: CreateService;
  /** Set if the service may be configured without a node id. */
  readonly identify: Identify | undefined;
}

/** What the child of a supervisor needs to report on its node, which has no monitoring endpoint. */
export interface MonitoredNode extends Pick<Service, 'start' | 'stop'>, Pick<ServiceTelemetry, 'metricTexts'> {
  /** The reasons of `/readyz` and of `/readyz?isr=true`; undefined if there is none. */
  whyNotReady(): string | undefined;
  whyNotInSync(): string | undefined;
}

/** Connects a node to the supervisor of its process, and returns the service to run. */
export type ServeSupervisor = (node: MonitoredNode) => Pick<Service, 'start' | 'stop'>;

/**
 * Runs a service until the process exits. Sets up logging, traces, metrics, the monitoring endpoint, signal handlers
 * and exit codes. A broker exits with code 1 if one of its native modules cannot be loaded. `serveSupervisor` is set in
 * the child of a supervisor.
 */
export function runConfiguredService(options: ConfiguredService, serveSupervisor: ServeSupervisor | undefined): void {
  const { service, config, pretty, environment, identify } = options;
  sizeThreadPool({ logDirectories: config.roles.broker ? config.dataDirs.length : 0, metadataLogs: 1 });
  const problems = config.roles.broker ? brokerModuleProblems() : [];
  if (problems.length > 0) return end(service, problems, 1);
  if (config.nodeId !== NO_NODE || identify === undefined) return runIdentified(options, serveSupervisor);
  // Determine the node id first, so that all logs and traces of the service carry it.
  const format = environment['MILENA_LOG_FORMAT'];
  const logging = { level: logLevel(environment['MILENA_LOG_LEVEL']) };
  const logger = createLogger({ service, logging, pretty, format });
  // PID 1 in a container ignores signals for which it has no handler.
  const leave = (): never => process.exit(0);
  process.on('SIGTERM', leave);
  identify(config, logger)
    .finally(() => process.off('SIGTERM', leave))
    .then(
      (identified) => runIdentified({ ...options, config: identified }, serveSupervisor),
      (error: unknown) => end(service, [error instanceof Error ? error.message : String(error)], 1),
    );
}

function runIdentified(options: ConfiguredService, serveSupervisor: ServeSupervisor | undefined): void {
  const { service, config, warnings, pretty, environment, create } = options;
  const tracesPerSecond = config.server.number('tracing.requests.per.second');
  const node = { service, nodeName: nodeNameInTraces(config), nodeId: config.nodeId };
  const telemetry = createServiceTelemetry({ ...node, pretty, tracesPerSecond, environment });
  const { logger } = telemetry.outputs;
  for (const warning of warnings) logger.warn('configuration warning; continuing', { warning });
  if (config.server.boolean('idle.memory.release.enable')) releaseIdleMemory(telemetry.outputs);
  const createService = (onFatal: (error: unknown) => void) => {
    const created = createMonitoredService({ config, telemetry, create, onFatal });
    const monitored = {
      ...created,
      async start() {
        await created.start();
        // The start itself is not load: a process that stays idle after it must stay small.
        const bytesMax = config.server.number('young.generation.max.bytes');
        growYoungGenerationUnderLoad({ bytesMax, meter: telemetry.outputs.meter });
      },
    };
    if (serveSupervisor === undefined) return monitored;
    return serveSupervisor({
      ...monitored,
      metricTexts: (names) => telemetry.metricTexts(names),
      whyNotReady: () => whyNotReady(monitored),
      whyNotInSync: () => whyNotInSync(monitored),
    });
  };
  const ignoresSecondSignal = serveSupervisor !== undefined;
  const stallTimeoutMs = shutdownStallTimeoutMs({ isBroker: config.roles.broker, level: 0 });
  runService(createService, { name: service, logger, stallTimeoutMs, ignoresSecondSignal });
}

/** Options of `runServiceProcess`, for a process that runs one role and is configured by its command line. */
export interface ServiceProcessOptions {
  readonly role: ProcessRole;
  readonly create: CreateService;
  readonly identify: Identify | undefined;
  /** `process.argv` and `process.env`. */
  readonly argv: readonly string[];
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/**
 * The main function of a single-role service. Exits with code 2 if the command line or the configuration is invalid,
 * and otherwise calls `run`.
 */
export function runServiceProcess(
  options: ServiceProcessOptions,
  run = (configured: ConfiguredService) => runConfiguredService(configured, undefined),
): void {
  const { role, argv, environment } = options;
  const service = SERVICES[role].app;
  // Every node's metadata log contains SCRAM credentials: other users of the machine get no access to any new file.
  process.umask(process.umask(0o077) | 0o007);
  allowSlowConnections();
  const parsed = serviceArguments(argv.slice(2));
  if (!parsed.ok) return end(service, [parsed.problem], 2);
  const { file, overrides, pretty, version } = parsed.value;
  if (version) return void process.stdout.write(`${MILENA_VERSION}\n`);
  if (parsed.value.help) return void process.stdout.write(serviceHelp(service, role));
  const loaded = loadConfig({ file, overrides, environment, hostname: hostname() });
  if (!loaded.ok) return end(service, loaded.problems, 2);
  const { config, warnings } = loaded;
  const others = Object.entries(config.roles).filter(([name, isSet]) => isSet !== (name === role));
  if (others.length > 0) {
    const problem = `process.roles: this service runs only the ${role} role; for other roles use milena server`;
    return end(service, [problem], 2);
  }
  run({ ...options, service, config, warnings, pretty });
}

function end(service: string, problems: readonly string[], exitCode: number): never {
  for (const problem of problems) process.stderr.write(`${service}: ${problem}\n`);
  process.exit(exitCode);
}
