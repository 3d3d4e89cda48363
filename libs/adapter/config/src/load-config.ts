import { problemText, resolveServerConfig, type ConfigEntry, type ConfigProblem } from '@milena/config-schema';
import { InvalidText } from '@milena/model/text';
import { securityProblems } from './check-security';
import { environmentEntries } from './environment-entries';
import { withInterBrokerListenerName } from './inter-broker-listener';
import { ListenerOverrides } from './listener-overrides';
import { protocolMap } from './listener-security';
import { brokerCountProblem } from './machine-brokers';
import { nodeConfig, unusedDirectoryWarnings, type NodeConfig } from './node-config';
import { readPropertiesFile } from './properties-file';
import { resolveConfigVariables } from './resolve-config-variables';

/** The sources of a node's configuration, in increasing precedence: file, environment, overrides. */
export interface ConfigSources {
  /** Path of a properties file. */
  readonly file?: string | undefined;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The `key=value` arguments of `--set` on the command line. */
  readonly overrides?: readonly string[];
  /** Host name of this machine, advertised for listeners without a host. */
  readonly hostname: string;
}

/** A validated configuration with its warnings, or all configuration errors, one line each. */
export type LoadedConfig =
  | { readonly ok: true; readonly config: NodeConfig; readonly warnings: readonly string[] }
  | { readonly ok: false; readonly problems: readonly string[] };

/** Milena's own listener names, which need no entry in `listener.security.protocol.map`. */
const BUILT_IN_LISTENERS = ['CONTROLLER', 'INTERNAL', 'GRPC', 'HTTP', 'MONITOR', 'ZOOKEEPER', 'ZOOKEEPER_SECURE'];

/** Reads and validates the configuration of a process. */
export function loadConfig(sources: ConfigSources): LoadedConfig {
  const entries: ConfigEntry[] = [];
  if (sources.file !== undefined) {
    const inFile = fileEntries(sources.file);
    if (!inFile.ok) return { ok: false, problems: [inFile.message] };
    entries.push(...inFile.value);
  }
  entries.push(...environmentEntries(sources.environment));
  for (const override of sources.overrides ?? []) {
    const split = override.indexOf('=');
    if (split < 1) return { ok: false, problems: [`--set ${override}: must be key=value`] };
    const key = override.slice(0, split).trim();
    entries.push({ key, text: override.slice(split + 1), origin: { source: 'command line', place: '--set' } });
  }
  const provided = resolveConfigVariables(entries, sources.environment);
  if (!provided.ok) return { ok: false, problems: provided.problems.map(problemText) };
  const overrides = new ListenerOverrides(provided.entries);
  const resolved = resolveServerConfig(overrides.others);
  if (!resolved.ok) return { ok: false, problems: resolved.problems.map(problemText) };
  const problems: ConfigProblem[] = [...overrides.problems];
  const server = withInterBrokerListenerName(resolved.config, problems);
  const config = nodeConfig(server, { ...sources, overrides }, problems);
  const listeners = [...BUILT_IN_LISTENERS, ...config.serviceListeners, ...protocolMap(server).keys()];
  problems.push(...overrides.unknownListenerProblems(listeners));
  if (problems.length === 0) problems.push(...securityProblems(config));
  if (problems.length > 0) return { ok: false, problems: problems.map(problemText) };
  const countProblem = brokerCountProblem(config, config.brokerCount);
  if (countProblem !== undefined) return { ok: false, problems: [problemText(countProblem)] };
  return { ok: true, config, warnings: [...resolved.warnings, ...unusedDirectoryWarnings(config)].map(problemText) };
}

function fileEntries(path: string): { ok: true; value: readonly ConfigEntry[] } | { ok: false; message: string } {
  try {
    return { ok: true, value: readPropertiesFile(path) };
  } catch (error) {
    if (error instanceof InvalidText) return { ok: false, message: error.message };
    const code = (error as NodeJS.ErrnoException).code ?? String(error);
    return { ok: false, message: `${path}: cannot be read (${code === 'ENOENT' ? 'no such file' : code})` };
  }
}
