// The tools that Testcontainers and custom commands run before they start a broker in Confluent's image.
import { CommandFailure } from '@milena/cli-runtime';
import { readProperties } from '@milena/config';
import { directoriesText } from '@milena/config-schema';
import { runConfiguredService } from '@milena/service-process';
import { loadNodeConfig } from '../../commands/load-node-config';
import { readText } from '../../commands/read-text';
import { createNodeService } from '../../commands/server/node-service';
import { formatContainer, prepareContainer } from '../prepare-container';
import type { KafkaTool } from './kafka-tool';

/** The file that Confluent's image generates from the variables. */
const GENERATED_FILE = '/etc/kafka/kafka.properties';

/** `kafka-storage`, for the node of this container. */
export const kafkaStorage: KafkaTool = {
  options: ['cluster-id|t', 'config|c', 'add-scram|S'],
  flags: ['ignore-formatted', 'standalone'],
  commands: ['format', 'random-uuid'],
  async run(given, { environment, milena }) {
    if (given.positionals[0] === 'random-uuid') return milena('storage', 'random-uuid');
    if (given.required('config') !== GENERATED_FILE)
      given.fail(`--config must be ${GENERATED_FILE}, which stands for the variables of this container`);
    await formatContainer(await prepareContainer(environment), environment, {
      clusterId: given.required('cluster-id'),
      addScram: given.all('add-scram'),
      ignoreFormatted: given.has('ignore-formatted') || undefined,
      ...(given.has('standalone') && { standalone: true }),
    });
  },
};

/** `zookeeper-server-start FILE`: runs a ZooKeeper shim, with a controller of its own, at the file's `clientPort`. */
export async function startZookeeper(words: readonly string[]): Promise<void> {
  const [file = '', ...more] = words;
  const keys = new Map(readProperties(file, await readText(file)).map(({ key, text }) => [key, text.trim()]));
  const port = Number(keys.get('clientPort'));
  const dataDir = keys.get('dataDir');
  if (more.length > 0 || !Number.isInteger(port) || dataDir === undefined)
    throw new CommandFailure(2, 'zookeeper-server-start needs one file, which sets clientPort and dataDir');
  const { config, warnings } = loadNodeConfig(undefined, {}, [
    'process.roles=controller,zookeeper',
    'node.id=1',
    `log.dirs=${directoriesText([dataDir])}`,
    'controller.listener.names=CONTROLLER',
    `listeners=CONTROLLER://localhost:${port + 1}`,
    `controller.quorum.voters=1@localhost:${port + 1}`,
    `zookeeper.listeners=ZOOKEEPER://:${port},GRPC://localhost:${port + 2}`,
    'zookeeper.kafka.chroot=none',
    'monitor.listeners=',
    'allow.unauthenticated.network.access=true',
  ]);
  await formatContainer({ config, scramUsers: [] }, {});
  const configured = {
    service: 'zookeeper',
    config,
    warnings,
    pretty: true,
    environment: { MILENA_LOG_LEVEL: 'warn' },
  };
  runConfiguredService({ ...configured, create: createNodeService, identify: undefined }, undefined);
}
