// Helpers to add and remove controllers as an operator does, with Kafka's tool and with Milena's.
import { join } from 'node:path';
import { milenaJson, type Cluster } from '../cluster.ts';
import { configureNode, formatNode, serviceCommand } from '../milena-node.ts';
import { listenersText, nodeProperties } from '../node-properties.ts';
import { kafkaClassPath } from '../prerequisites.ts';
import { run, until } from '../process.ts';
import {
  freeListeners,
  propertiesModelledOn,
  readProperties,
  writeProperties,
  type Properties,
} from '../properties.ts';
import { javaSecurityFile, javaToolSecurity } from '../secured/client-security.ts';
import type { CliOutputs } from './cli-outputs.ts';

/** Kafka's tool reads the new controller's configuration and its own client settings from the same file. */
function withClientSecurity(config: string) {
  const securityFile = javaSecurityFile();
  if (securityFile === undefined) return config;
  writeProperties(`${config}.client`, { ...readProperties(config), ...readProperties(securityFile) });
  return `${config}.client`;
}

/** Apache Kafka's kafka-metadata-quorum, unmodified, through a broker. */
export async function kafkaMetadataQuorum(bootstrap: string, { config, args }: { config?: string; args: string[] }) {
  const java = ['-Xmx256m', '-XX:TieredStopAtLevel=1', '-cp', kafkaClassPath()];
  const command = ['org.apache.kafka.tools.MetadataQuorumCommand', '--bootstrap-server', bootstrap];
  const withConfig = config === undefined ? javaToolSecurity() : ['--command-config', withClientSecurity(config)];
  const { stdout } = await run('java', [...java, ...command, ...withConfig, ...args], { timeoutMs: 90_000 });
  return stdout;
}

export type QuorumDescription = CliOutputs['quorum describe'];

/** Describes the quorum, using the controllers `ids` as bootstrap servers. */
export function describeQuorum(cluster: Cluster, ids: readonly number[]) {
  const addresses = ids.map((id) => cluster.listener('controller', id, 'CONTROLLER'));
  return milenaJson('quorum', 'describe', '--bootstrap-controller', addresses.join());
}

/** Waits until `accepts` returns true for the quorum description, and returns that description. */
export function untilQuorum(
  what: string,
  cluster: Cluster,
  ids: readonly number[],
  accepts: (quorum: QuorumDescription) => boolean,
  timeoutMs = 60_000,
) {
  return until(what, timeoutMs, async () => {
    const quorum = await describeQuorum(cluster, ids).catch(() => undefined);
    return quorum !== undefined && accepts(quorum) ? quorum : undefined;
  });
}

/**
 * Configures, formats and starts a new controller modelled on controller `model`. It is an observer until it is added.
 */
export async function startJoiner(
  cluster: Cluster,
  { id, model, bootstrap, set = {} }: { id: number; model: number; bootstrap: readonly string[]; set?: Properties },
) {
  const directory = join(cluster.data, `controller-${id}`);
  const config = join(directory, 'server.properties');
  const listeners = await freeListeners(['CONTROLLER', 'monitor']);
  const joiner = configureNode(
    { role: 'controller', id, listeners, config, argv: serviceCommand('controller', config) },
    {
      ...propertiesModelledOn(cluster.configFile('controller', model), id),
      ...nodeProperties({ roles: ['controller'], id, listeners }),
      'advertised.listeners': listenersText(listeners, ['CONTROLLER']),
      'log.dirs': join(directory, 'data'),
      'controller.quorum.bootstrap.servers': [...bootstrap, listeners.CONTROLLER].join(),
      ...set,
    },
  );
  const { clusterId } = await describeQuorum(cluster, [model]);
  await formatNode(config, { clusterId, flags: ['--no-initial-controllers'] });
  cluster.ready.processes.push(joiner);
  cluster.restart('controller', id);
  return config;
}

/** Directory id of a voter. */
export const directoryOf = (quorum: QuorumDescription, id: number) =>
  quorum.voters.find((voter) => voter.id === id)?.directoryId;
