import { hostname } from 'node:os';
import { CommandFailure } from '@milena/cli-runtime';
import { loadConfig, type NodeConfig } from '@milena/config';

/** Loads a node's configuration. Throws a CommandFailure that lists all problems. */
export function loadNodeConfig(
  file: string | undefined,
  environment: NodeJS.ProcessEnv,
  overrides: readonly string[] = [],
): { readonly config: NodeConfig; readonly warnings: readonly string[] } {
  const loaded = loadConfig({ file, environment, overrides, hostname: hostname() });
  if (!loaded.ok) throw new CommandFailure(2, loaded.problems.join('\n'));
  return loaded;
}
