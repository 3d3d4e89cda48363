// Helpers to add brokers to a running cluster as an operator does.
import { join } from 'node:path';
import { milena, type Cluster } from '../cluster.ts';
import { run } from '../process.ts';
import { propertiesModelledOn, reservePort, writeProperties, type Properties } from '../properties.ts';
import { describeQuorum } from './controllers.ts';

/** Path of a broker's server.properties. */
export function brokerConfigOf(cluster: Cluster, id: number) {
  const { argv } = cluster.process('broker', id);
  return argv[argv.indexOf('--config') + 1]!;
}

/** Configures, formats and starts a new broker modelled on broker `model`, with the config overrides `set`. */
export async function addBroker(
  cluster: Cluster,
  { id, model, set = {} }: { id: number; model: number; set?: Properties },
) {
  const { argv, cwd, listeners: modelListeners } = cluster.process('broker', model);
  const modelConfig = brokerConfigOf(cluster, model);
  const config = join(cluster.data, `broker-${id}.properties`);
  const listeners: Record<string, string> = {};
  for (const name of Object.keys(modelListeners)) listeners[name] = `127.0.0.1:${await reservePort()}`;
  const { monitor, ...others } = listeners;
  writeProperties(config, {
    ...propertiesModelledOn(modelConfig, id),
    'node.id': `${id}`,
    listeners: Object.entries(others)
      .map(([name, address]) => `${name}://${address}`)
      .join(),
    'monitor.listeners': `HTTP://${monitor}`,
    'log.dirs': join(cluster.data, `broker-${id}`),
    ...set,
  });
  const { clusterId } = await describeQuorum(cluster, cluster.ids('controller'));
  await run(process.execPath, [milena, 'storage', 'format', '--cluster-id', clusterId, '--config', config]);
  cluster.ready.processes.push({
    role: 'broker',
    id,
    listeners,
    cwd,
    argv: argv.with(argv.indexOf(modelConfig), config),
  });
  cluster.restart('broker', id);
}
