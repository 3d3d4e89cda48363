import { readPropertiesFile, resolveConfigVariables, zookeeperConfig, type ZookeeperConfig } from '@milena/config';
import { problemText, resolveServerConfig, type ConfigEntry, type ConfigProblem } from '@milena/config-schema';
import { CommandFailure } from '../command-failure';

/**
 * Reads the `zookeeper.*` keys of a properties file, which may be a broker's `server.properties`. `connect` replaces its
 * `zookeeper.connect`. Throws a CommandFailure if the file is unreadable or invalid.
 */
export function zookeeperProperties(connect: string, file: string | undefined): ZookeeperConfig {
  const invalid = (problems: readonly ConfigProblem[]) => new CommandFailure(2, problems.map(problemText).join('\n'));
  const entries = (file === undefined ? [] : fileEntries(file)).filter(({ key }) => isRelevant(key));
  const provided = resolveConfigVariables(entries, process.env);
  if (!provided.ok) throw invalid(provided.problems);
  const resolved = resolveServerConfig([
    ...provided.entries.filter(({ key }) => key.startsWith('zookeeper.')),
    { key: 'zookeeper.connect', text: connect, origin: { source: 'command line', place: 'connect string' } },
  ]);
  if (!resolved.ok) throw invalid(resolved.problems);
  const problems: ConfigProblem[] = [];
  const config = zookeeperConfig(resolved.config, problems);
  if (problems.length > 0) throw invalid(problems);
  if (config === undefined) throw new CommandFailure(2, 'the ZooKeeper connect string is empty; pass host:port');
  return config;
}

/** `zookeeper.set.acl` concerns only the znodes that a broker creates. */
function isRelevant(key: string): boolean {
  return /^(zookeeper\.|config\.providers)/.test(key) && key !== 'zookeeper.set.acl' && key !== 'zookeeper.connect';
}

function fileEntries(file: string): readonly ConfigEntry[] {
  try {
    return readPropertiesFile(file);
  } catch (error) {
    throw new CommandFailure(2, `ZooKeeper properties ${file}: ${(error as Error).message}`);
  }
}
