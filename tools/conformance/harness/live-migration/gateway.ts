// An admin gateway for the quorum of a migration from ZooKeeper.
import { join } from 'node:path';
import { Cluster } from '../cluster.ts';
import { configureNode } from '../milena-node.ts';
import { dynamicQuorum, nodeProperties } from '../node-properties.ts';
import { freeListeners } from '../properties.ts';

export const GATEWAY_ID = 201;

/** Starts a gateway beside the brokers of a cluster in ZooKeeper mode, and returns it as a cluster of its own. */
export async function startGateway({ data, errors }: Cluster, controllers: string[]) {
  const config = join(data, 'gateway.properties');
  const listeners = await freeListeners(['GRPC', 'HTTP', 'monitor']);
  const properties = { ...nodeProperties({ roles: ['gateway'], listeners }), ...dynamicQuorum(controllers) };
  const processes = [configureNode({ role: 'gateway', id: GATEWAY_ID, listeners, config }, properties)];
  const gateway = new Cluster({ ready: { bootstrap: '', processes }, data: join(data, 'gateway'), errors });
  gateway.restart('gateway', GATEWAY_ID);
  return gateway;
}
