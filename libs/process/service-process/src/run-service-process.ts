import { hostname } from 'node:os';
import { loadConfig, serviceArguments, type NodeConfig, type NodeRoles } from '@milena/config';
import { MILENA_VERSION, NO_NODE } from '@milena/model';
import type { Logger } from '@milena/platform';
import { createLogger, createServiceTelemetry, logLevel, runService, type Service } from '@milena/telemetry';
import { createMonitoredService, type ServiceParts } from './monitored-service';
import { tendHeap } from './tend-heap';

/** One second less than the ten that operators are promised. */
const STOP_WITHIN_MS = 9_000;

/** Makes a service; throws when it cannot run here at all. */
export type CreateService = (parts: ServiceParts) => Service;

/** Completes the configuration of a node that is to learn its id from others; gives any other back as it is. */
export type Identify = (config: NodeConfig, logger: Logger) => Promise<NodeConfig>;

/** A configuration that was read and checked, and how to speak of it. */
export interface ConfiguredService {
  /** Name of the service in logs, traces and the line that says why the process ended. */
  readonly service: string;
  readonly config: NodeConfig;
  readonly warnings: readonly string[];
  /** Log lines for people. */
  readonly pretty: boolean;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly create: CreateService;
  /** Given where a node may be configured without an id. */
  readonly identify?: Identify;
}

/** Runs a configured service for the life of the process: log, traces, metrics, monitor endpoint, signals, exit codes. */
export function runConfiguredService(options: ConfiguredService): void {
  const { service, config, pretty, environment, identify } = options;
  if (config.nodeId !== NO_NODE || identify === undefined) return runIdentified(options);
  // Logs and traces say from the beginning whose they are.
  const logger = createLogger({ service, level: logLevel(environment['MILENA_LOG_LEVEL']), pretty });
  // The first process of a container lives on after a signal that it does not handle.
  const leave = (): never => process.exit(0);
  process.on('SIGTERM', leave);
  identify(config, logger)
    .finally(() => process.off('SIGTERM', leave))
    .then(
      (identified) => runIdentified({ ...options, config: identified }),
      (error: unknown) => end(service, [error instanceof Error ? error.message : String(error)], 1),
    );
}

function runIdentified(options: ConfiguredService): void {
  const { service, config, warnings, pretty, environment, create } = options;
  const telemetry = createServiceTelemetry({ service, nodeId: config.nodeId, pretty, environment });
  const { logger } = telemetry.outputs;
  for (const warning of warnings) logger.warn('configuration', { warning });
  tendHeap(logger);
  runService((onFatal) => createMonitoredService({ config, telemetry, create, onFatal }), {
    name: service,
    logger,
    stopWithinMs: STOP_WITHIN_MS,
  });
}

/** A service whose process runs one role and is told everything by its command line. */
export interface ServiceProcessOptions {
  readonly service: string;
  readonly role: keyof NodeRoles;
  readonly create: CreateService;
  readonly identify?: Identify;
  /** `process.argv` and `process.env`. */
  readonly argv: readonly string[];
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/** The whole main program of a service. What is wrong with command line or configuration ends it with exit code 2. */
export function runServiceProcess(options: ServiceProcessOptions): void {
  const { service, role, argv, environment } = options;
  // Every node's metadata log contains SCRAM credentials: other users of the machine get no access to any new file.
  process.umask(process.umask(0o077) | 0o007);
  const parsed = serviceArguments(argv.slice(2));
  if (!parsed.ok) return end(service, [parsed.problem], 2);
  const { file, overrides, pretty, version } = parsed.value;
  if (version) return void process.stdout.write(`${MILENA_VERSION}\n`);
  const loaded = loadConfig({ file, overrides, environment, hostname: hostname() });
  if (!loaded.ok) return end(service, loaded.problems, 2);
  const { config, warnings } = loaded;
  const others = Object.entries(config.roles).filter(([name, isSet]) => isSet !== (name === role));
  if (others.length > 0) {
    const problem = `process.roles: this service runs the role ${role} alone; for others use milena server`;
    return end(service, [problem], 2);
  }
  runConfiguredService({ ...options, config, warnings, pretty });
}

function end(service: string, problems: readonly string[], exitCode: number): never {
  for (const problem of problems) process.stderr.write(`${service}: ${problem}\n`);
  process.exit(exitCode);
}
