// Helpers to add brokers to a running cluster as an operator does.
import { join } from 'node:path';
import type { Cluster } from '../cluster.ts';
import { configureNode, formatNode } from '../milena-node.ts';
import { nodeProperties } from '../node-properties.ts';
import { freeListeners, propertiesModelledOn, type Properties } from '../properties.ts';
import { describeQuorum } from './controllers.ts';

/** Configures, formats and starts a new broker modelled on broker `model`, with the config overrides `set`. */
export async function addBroker(
  cluster: Cluster,
  { id, model, set = {} }: { id: number; model: number; set?: Properties },
) {
  const { argv, cwd, listeners: modelListeners } = cluster.process('broker', model);
  const modelConfig = cluster.configFile('broker', model);
  const config = join(cluster.data, `broker-${id}.properties`);
  const listeners = await freeListeners(Object.keys(modelListeners));
  const broker = configureNode(
    { role: 'broker', id, listeners, config, argv: argv.with(argv.indexOf(modelConfig), config), cwd },
    {
      ...propertiesModelledOn(modelConfig, id),
      ...nodeProperties({ id, listeners }),
      'log.dirs': join(cluster.data, `broker-${id}`),
      ...set,
    },
  );
  const { clusterId } = await describeQuorum(cluster, cluster.ids('controller'));
  await formatNode(config, { clusterId });
  cluster.ready.processes.push(broker);
  cluster.restart('broker', id);
}
