import { mkdirSync, writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { hostname } from 'node:os';
import { CommandFailure } from '@milena/cli-runtime';
import { loadConfig, propertiesText, type NodeConfig } from '@milena/config';
import { DEVELOPMENT_DEFAULTS, directoriesText } from '@milena/config-schema';
import type { ProcessRole } from '@milena/model';
import type { Seed } from '@milena/seed';
import { SecurityDirectory } from '../commands/security/security-directory';
import { devNodeDirectory } from './dev-directories';
import { DEV_KINDS } from './dev-kinds';
import { isExposed, nodeListeners } from './dev-listeners';
import type { DevOptions } from './dev-options';
import type { DevNodeState, DevState } from './dev-state';
import { tieredStorageKeys } from './dev-tiered-storage';
import { internalTopicKeys } from './internal-topic-keys';

/** One service of a dev cluster, after its configuration file has been written. */
export interface DevNode {
  readonly role: ProcessRole;
  readonly id: number;
  /** The service's log directory. */
  readonly dir: string;
  /** Path of the service's server.properties. */
  readonly configFile: string;
  /** The loaded configuration: the file, overridden by the environment. */
  readonly config: NodeConfig;
  readonly listeners: Readonly<Record<string, string>>;
}

/**
 * Writes and loads the configuration file of every node. The files are rewritten at each start so that `--set` takes
 * effect. Throws a CommandFailure that lists the problems of an invalid configuration.
 */
export function writeNodeConfigs(
  state: DevState,
  options: DevOptions & Pick<Seed, 'config' | 'developmentDefaults'>,
  environment: NodeJS.ProcessEnv,
  secured?: SecurityDirectory,
): readonly DevNode[] {
  const settings = { ...options.config, ...Object.fromEntries(options.set.map(keyAndValue)) };
  const servers = state.controllers.map(({ listeners }) => listeners['CONTROLLER'] ?? '').join(',');
  const common = {
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.bootstrap.servers': servers,
    ...internalTopicKeys(state.brokers.length),
    ...(options.developmentDefaults && DEVELOPMENT_DEFAULTS),
    ...(isExposed(options) && !options.secure && { 'allow.unauthenticated.network.access': 'true' }),
    ...(options.advertise !== undefined && !isIP(options.advertise) && { 'http.allowed.hosts': options.advertise }),
    ...(options.tiered && tieredStorageKeys(options.data)),
  };
  mkdirSync(options.data, { recursive: true });
  const brokerKeys = new SecurityDirectory(options.data).brokerKeys();
  return DEV_KINDS.flatMap(({ role, group }) =>
    state[group].map(({ id, listeners: stored }: DevNodeState) => {
      const { keys, listeners } = nodeListeners(role, stored, options, settings);
      const dir = devNodeDirectory(options.data, role, id);
      const configFile = `${dir}.properties`;
      const own = {
        'process.roles': role,
        'node.id': `${id}`,
        'log.dirs': directoriesText([dir]),
        ...(role === 'broker' && brokerKeys),
      };
      const security = secured?.serverKeys({ name: `${role}-${id}`, clients: 'PLAINTEXT' });
      writeFileSync(
        configFile,
        `# Written by milena dev at each start.\n${propertiesText({ ...own, ...security, ...common, ...keys })}`,
        { mode: 0o600 },
      );
      const loaded = loadConfig({ file: configFile, environment, hostname: hostname() });
      if (!loaded.ok) throw new CommandFailure(2, loaded.problems.join('\n'));
      if (loaded.config.brokerCount !== 1)
        throw new CommandFailure(2, 'milena dev does not support broker.count; use --brokers');
      return { role, id, dir, configFile, listeners, config: loaded.config };
    }),
  );
}

function keyAndValue(text: string): readonly [string, string] {
  const split = text.indexOf('=');
  if (split < 1) throw new CommandFailure(2, `--set ${text}: must be key=value`);
  return [text.slice(0, split), text.slice(split + 1)];
}
