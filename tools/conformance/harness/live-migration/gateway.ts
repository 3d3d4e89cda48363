// An admin gateway for the quorum of a migration from ZooKeeper.
import { join } from 'node:path';
import { Cluster, milena, root, type ClusterProcess } from '../cluster.ts';
import { reservePort, writeProperties } from '../properties.ts';

export const GATEWAY_ID = 201;

export const freeAddress = async () => `127.0.0.1:${await reservePort()}`;

/** Starts a gateway beside the brokers of a cluster in ZooKeeper mode, and returns it as a cluster of its own. */
export async function startGateway({ data, errors }: Cluster, controllers: string[]) {
  const config = join(data, 'gateway.properties');
  const listeners = { GRPC: await freeAddress(), HTTP: await freeAddress(), monitor: await freeAddress() };
  writeProperties(config, {
    'process.roles': 'gateway',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.bootstrap.servers': controllers.join(),
    'admin.listeners': `GRPC://${listeners.GRPC},HTTP://${listeners.HTTP}`,
    'monitor.listeners': `HTTP://${listeners.monitor}`,
  });
  const argv = [process.execPath, milena, 'server', '--config', config];
  const processes: ClusterProcess[] = [{ role: 'gateway', id: GATEWAY_ID, listeners, argv, cwd: root }];
  const gateway = new Cluster({ ready: { bootstrap: '', processes }, data: join(data, 'gateway'), errors });
  gateway.restart('gateway', GATEWAY_ID);
  return gateway;
}
