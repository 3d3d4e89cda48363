// Configures and formats a Milena node that runs without `milena dev`, as an operator does. `Cluster.restart` starts it.
import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ProcessRole } from '@milena/model';
import { SERVICE_OF } from '../../build/services.ts';
import { milena, root, type ClusterProcess } from './cluster.ts';
import { run } from './process.ts';
import { writeProperties, type Properties } from './properties.ts';

interface NodeOptions extends Pick<ClusterProcess, 'role' | 'id' | 'listeners'> {
  /** The path of the node's properties file. */
  config: string;
  /** Default: `serverCommand(config)`. */
  argv?: readonly string[];
  cwd?: string;
}

/** Runs the `milena` command line. The functions below take another `cli` to run another build. */
export const MILENA: readonly string[] = [process.execPath, milena];

/** The command that runs a node with any roles. */
export const serverCommand = (config: string, cli = MILENA) => [...cli, 'server', '--config', config];

/** The command that runs a node from the bundle of its one role. */
export function serviceCommand(role: ProcessRole, config: string) {
  return [process.execPath, join(root, 'dist', 'apps', SERVICE_OF[role], 'main.js'), '--config', config];
}

/** Writes a node's properties file, and returns its process for a `Cluster`. See node-properties.ts for the keys. */
export function configureNode(
  { role, id, listeners, config, argv = serverCommand(config), cwd = root }: NodeOptions,
  properties: Properties,
): ClusterProcess {
  mkdirSync(dirname(config), { recursive: true });
  writeProperties(config, properties);
  return { role, id, listeners, argv, cwd };
}

const storage = (cli: readonly string[], ...args: string[]) => run(cli[0]!, [...cli.slice(1), 'storage', ...args]);

export const randomClusterId = async (cli = MILENA) => (await storage(cli, 'random-uuid')).stdout.trim();

/** Formats a node's log directories. `flags` are further arguments of `milena storage format`. */
export function formatNode(
  config: string,
  { clusterId, flags = [], cli = MILENA }: { clusterId: string; flags?: readonly string[]; cli?: readonly string[] },
) {
  return storage(cli, 'format', '--cluster-id', clusterId, '--config', config, ...flags);
}
