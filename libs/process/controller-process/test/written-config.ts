import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadConfig, type NodeConfig } from '@milena/config';

/** Writes a configuration file into `dir` for controller 101 on the given port of 127.0.0.1, and loads it. */
export function writtenConfig(
  dir: string,
  port: number,
  voters: string,
  more: Readonly<Record<string, string>> = {},
): NodeConfig {
  const texts = {
    'process.roles': 'controller',
    'node.id': '101',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': voters,
    listeners: `CONTROLLER://127.0.0.1:${port}`,
    'log.dirs': join(dir, 'data'),
    ...more,
  };
  const file = join(dir, 'server.properties');
  const lines = Object.entries(texts).map(([key, text]) => `${key}=${text}`);
  writeFileSync(file, lines.join('\n'));
  const loaded = loadConfig({ file, environment: {}, hostname: 'h' });
  if (!loaded.ok) throw new Error(loaded.problems.join('\n'));
  return loaded.config;
}
