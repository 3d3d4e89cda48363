// Helpers to add and remove controllers as an operator does, with Kafka's tool and with Milena's.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { milena, milenaJson, root, type Cluster } from '../cluster.ts';
import { kafkaClassPath } from '../prerequisites.ts';
import { run, until } from '../process.ts';
import { propertiesModelledOn, readProperties, reservePort, writeProperties, type Properties } from '../properties.ts';
import { javaSecurityFile, javaToolSecurity } from '../secured/client-security.ts';
import type { CliOutputs } from './cli-outputs.ts';

const host = '127.0.0.1';
const main = join(root, 'dist', 'apps', 'controller-quorum', 'main.js');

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

/** Path of a controller's server.properties. */
export const configOf = (cluster: Cluster, id: number) => {
  const { argv } = cluster.process('controller', id);
  return argv[argv.indexOf('--config') + 1]!;
};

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
  const address = `${host}:${await reservePort()}`;
  const monitor = `${host}:${await reservePort()}`;
  mkdirSync(directory, { recursive: true });
  writeProperties(config, {
    ...propertiesModelledOn(configOf(cluster, model), id),
    'node.id': `${id}`,
    listeners: `CONTROLLER://${address}`,
    'advertised.listeners': `CONTROLLER://${address}`,
    'monitor.listeners': `HTTP://${monitor}`,
    'log.dirs': join(directory, 'data'),
    'controller.quorum.bootstrap.servers': [...bootstrap, address].join(),
    ...set,
  });
  const { clusterId } = await describeQuorum(cluster, [model]);
  const format = ['storage', 'format', '--cluster-id', clusterId, '--config', config, '--no-initial-controllers'];
  await run(process.execPath, [milena, ...format]);
  const listeners = { CONTROLLER: address, monitor };
  cluster.ready.processes.push({
    role: 'controller',
    id,
    listeners,
    argv: [process.execPath, main, '--config', config],
    cwd: root,
  });
  cluster.restart('controller', id);
  return config;
}

/** Directory id of a voter. */
export const directoryOf = (quorum: QuorumDescription, id: number) =>
  quorum.voters.find((voter) => voter.id === id)?.directoryId;
