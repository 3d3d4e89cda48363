import { hostname } from 'node:os';
import { loadConfig } from '@milena/config';
import { silentLogger } from '@milena/platform';
import { NodeSecurity } from '@milena/service-process';
import { blocker, type Finding } from '../finding';

/** Validates a new configuration file. KAFKA_* variables are ignored, because the file must be complete without them. */
export function loadNewConfig(file: string, environment: NodeJS.ProcessEnv): ReturnType<typeof loadConfig> {
  const others = Object.entries(environment).filter(([name]) => !/^(KAFKA|MILENA)_/.test(name));
  return loadConfig({ file, environment: Object.fromEntries(others), hostname: hostname() });
}

/** Checks a node's new configuration on the node's own machine: its keystores, and the roles in its certificate. */
export function checkNewConfig(file: string, environment: NodeJS.ProcessEnv): readonly Finding[] {
  const loaded = loadNewConfig(file, environment);
  if (!loaded.ok) return loaded.problems.map(blocker);
  const security = new NodeSecurity(loaded.config, silentLogger);
  const { clients, peer, controller } = loaded.config.listeners;
  try {
    security.connectorOptions();
    for (const { name } of clients) security.handshake(name);
    for (const listener of [peer, controller]) if (listener !== undefined) security.serverOptions(listener.name);
    return [];
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    return [blocker(`${file}: ${error.message}`)];
  }
}
