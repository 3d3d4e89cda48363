import { accessSync, constants, existsSync, mkdirSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { CommandFailure } from '@milena/cli-runtime';
import type { NodeConfig } from '@milena/config';
import { endpointText } from '@milena/model';
import { readMetaProperties } from '@milena/raft-driver';
import { parseTopicList, type Seed } from '@milena/seed';
import { loadNodeConfig } from '../commands/load-node-config';
import { printWarnings } from '../commands/print-warnings';
import { formatNode, type FormatOptions } from '../commands/storage/storage';
import { storagePlatform } from '../commands/storage/storage-platform';
import { loadSeed } from '../dev/load-seed';
import { containerConfig, type ContainerConfig } from './container-config';
import { containerMachine } from './container-machine';

const SEED_FILE = '/etc/milena/seed.yaml';
/** All containers have this default, so that the nodes of a Compose file without CLUSTER_ID form one cluster. */
const DEFAULT_CLUSTER_ID = 'milena-default-cluster';

/** The node of the development image, before it starts. */
export interface PreparedContainer extends Omit<ContainerConfig, 'file' | 'overrides'> {
  readonly config: NodeConfig;
  readonly seed: Seed;
}

/** Loads the configuration and the seed of the container's node. Throws a CommandFailure if either is invalid. */
export async function prepareContainer(variables: NodeJS.ProcessEnv): Promise<PreparedContainer> {
  const machine = containerMachine();
  const inFile = await loadSeed(machine.readFile(SEED_FILE) === undefined ? undefined : SEED_FILE);
  if ((inFile.brokers ?? 1) > 1) printWarnings([`${SEED_FILE}: the option brokers has no effect; a container has one`]);
  const listed = listedTopics(variables).filter(({ name }) => !inFile.topics.some((topic) => topic.name === name));
  const seed = { ...inFile, topics: [...inFile.topics, ...listed] };
  const container = containerConfig(variables, seed, machine);
  const { config, warnings } = loadNodeConfig(container.file, container.environment, container.overrides);
  if (config.brokerCount !== 1)
    throw new CommandFailure(2, 'the development image does not support broker.count; run a container for each broker');
  return { ...container, config, seed, warnings: [...container.warnings, ...warnings] };
}

function listedTopics(variables: NodeJS.ProcessEnv): Seed['topics'] {
  try {
    return parseTopicList(variables['KAFKA_CREATE_TOPICS'] ?? '');
  } catch (cause) {
    throw new CommandFailure(2, `KAFKA_CREATE_TOPICS: ${(cause as Error).message}`, { cause });
  }
}

/** Formats the log directories that are not formatted. `options` are those of `kafka-storage format`. */
export async function formatContainer(
  { config, scramUsers }: Pick<PreparedContainer, 'config' | 'scramUsers'>,
  variables: NodeJS.ProcessEnv,
  options: Partial<FormatOptions> = {},
): Promise<void> {
  for (const directory of [config.metadataDir, ...config.dataDirs]) checkWritable(directory);
  if (config.zookeeper !== undefined || config.quorum.autoFormat) return;
  const stored = readMetaProperties(storagePlatform().disk, config.metadataDir)?.clusterId;
  const isDynamic = config.roles.controller && config.quorum.voters.length === 0;
  await formatNode(config, {
    clusterId: variables['CLUSTER_ID'] || variables['KAFKA_KRAFT_CLUSTER_ID'] || (stored ?? DEFAULT_CLUSTER_ID),
    feature: [],
    ignoreFormatted: true,
    ...(isDynamic && options.standalone !== true && votersOptions(config, variables, stored !== undefined)),
    ...options,
    addScram: [...(config.roles.controller ? scramUsers : []), ...(options.addScram ?? [])],
  });
}

/**
 * The first voters of a dynamic controller. A name that resolves to this container proves nothing: the name of a scaled
 * Compose service resolves to each replica, and each would found a quorum.
 */
function votersOptions(
  config: NodeConfig,
  variables: NodeJS.ProcessEnv,
  isFormatted: boolean,
): Pick<FormatOptions, 'initialControllers' | 'standalone'> {
  const initialControllers = variables['KAFKA_INITIAL_CONTROLLERS'];
  if (initialControllers) return { initialControllers };
  if (isOnlyBootstrapServer(config, hostname())) return { standalone: true };
  if (isFormatted) return { initialControllers: false };
  const servers = config.quorum.bootstrap.map(endpointText);
  const listener = `${config.listeners.controller?.name}://${servers[0]}`;
  const advice = [
    ...(servers.length === 1 ? [`if that is this container, make KAFKA_ADVERTISED_LISTENERS include ${listener}`] : []),
    'to found a quorum of several controllers, set KAFKA_INITIAL_CONTROLLERS or KAFKA_CONTROLLER_QUORUM_VOTERS',
    'to join a quorum, set KAFKA_STORAGE_AUTO_FORMAT=true',
  ];
  const problem = `controller ${config.nodeId} cannot determine whether to found or to join the quorum at ${servers.join(',')}`;
  throw new CommandFailure(2, [problem, ...advice].join('; '));
}

/** Whether a controller's only bootstrap server is itself. One that joins another controller must not found a quorum. */
export function isOnlyBootstrapServer({ quorum, listeners }: NodeConfig, ownHostname: string): boolean {
  const [server, ...others] = quorum.bootstrap;
  if (server === undefined || others.length > 0 || listeners.controller === undefined) return false;
  const { bind, advertised } = listeners.controller;
  const own = [advertised, ...[bind.host, ownHostname, 'localhost', '127.0.0.1'].map((host) => ({ ...bind, host }))];
  return own.some(({ host, port }) => host === server.host && port === server.port);
}

function checkWritable(directory: string): void {
  try {
    mkdirSync(directory, { recursive: true });
    // A run as another user has left files that are its own.
    for (const path of [directory, join(directory, '.lock')].filter(existsSync)) accessSync(path, constants.W_OK);
  } catch (cause) {
    const { code, path } = cause as NodeJS.ErrnoException;
    const problem = `user ${process.getuid?.()}:${process.getgid?.()} cannot write to ${path} (${code})`;
    const advice = `mount a new named volume at ${directory} and use group 0, or change the owner of the files`;
    throw new CommandFailure(2, `${problem}; ${advice}`, { cause });
  }
}
