// The node of `milena init` on free ports, with one more listener, MTLS, for clients with certificates.
import { rmSync } from 'node:fs';
import { Cluster, runMilena } from '../cluster.ts';
import { configureNode, formatNode } from '../milena-node.ts';
import { listenersText } from '../node-properties.ts';
import { until, type RunOptions } from '../process.ts';
import { freeAddress, type Properties } from '../properties.ts';
import type { SecurityDirectory } from './security-directory.ts';

const reserveAddresses = async () => ({
  CLIENTS: await freeAddress(),
  MTLS: await freeAddress(),
  CONTROLLER: await freeAddress(),
  INTERNAL: await freeAddress(),
  GRPC: await freeAddress(),
  HTTP: await freeAddress(),
  ZOOKEEPER: await freeAddress(),
  HEALTH: await freeAddress(),
  SCHEMAS: await freeAddress(),
  REGISTRY: await freeAddress(),
  MONITOR: await freeAddress(),
});

type Addresses = Awaited<ReturnType<typeof reserveAddresses>>;

function configuration({ keys }: SecurityDirectory, at: Addresses, registry: boolean): Properties {
  const text = (...some: (keyof Addresses)[]) => listenersText(at, some);
  const listeners = text('CLIENTS', 'MTLS', 'CONTROLLER', 'INTERNAL');
  return {
    ...keys,
    ...(!registry && { 'process.roles': keys['process.roles']!.replace(',registry', '') }),
    listeners,
    'advertised.listeners': listeners,
    'admin.listeners': text('GRPC', 'HTTP'),
    'zookeeper.listeners': `${text('ZOOKEEPER')},GRPC://${at.HEALTH}`,
    'schema.registry.listeners': `HTTP://${at.SCHEMAS},GRPC://${at.REGISTRY}`,
    'monitor.listeners': `HTTP://${at.MONITOR}`,
    'controller.quorum.bootstrap.servers': at.CONTROLLER,
    'listener.security.protocol.map': `${keys['listener.security.protocol.map']},MTLS:SSL`,
    'listener.name.mtls.ssl.client.auth': 'required',
    'group.initial.rebalance.delay.ms': '0',
  };
}

/**
 * Starts the node. `at` has each listener's address and `log` the node's output; `admin` runs the CLI as administrator.
 * The schema registry runs only with `registry`, because it adds a topic.
 */
export async function startSecuredNode(
  directory: SecurityDirectory,
  { set = {}, env = {}, registry = false }: { set?: Properties; env?: NodeJS.ProcessEnv; registry?: boolean } = {},
) {
  const at = await reserveAddresses();
  const config = directory.file('server.properties');
  const data = directory.file('data');
  const properties = { ...configuration(directory, at, registry), ...set };
  const processes = [configureNode({ role: 'broker', id: 1, listeners: {}, config }, properties)];
  // Format again, because the initial voter now has a different port.
  rmSync(data, { recursive: true, force: true });
  const first = `SCRAM-SHA-512=[name=admin,password=${directory.admin['sasl.password']}]`;
  await formatNode(config, { clusterId: 'MkU3OEVBNTcwNTJENDM2Qg', flags: ['--standalone', '--add-scram', first] });

  const log = (chunk: Buffer): string => (node.log += chunk);
  const cluster = new Cluster({
    ready: { bootstrap: at.CLIENTS, processes },
    data,
    errors: [],
    environment: { ...process.env, ...env },
    log,
  });
  const asAdmin = ['-b', at.CLIENTS, '--command-config', directory.file('admin.properties')];
  const admin = async (words: string, options?: RunOptions) =>
    (await runMilena([...words.split(' '), ...asAdmin], options)).stdout.trim();
  const node = { at, log: '', admin, pid: cluster.restart('broker', 1).pid!, stop: () => cluster.stop() };
  await until('the node to serve', 30_000, () => node.log.includes('broker started')).catch(async (error: Error) => {
    await node.stop();
    throw new Error(`${error.message}\n${node.log.slice(-4_000)}`);
  });
  return node;
}

export type SecuredNode = Awaited<ReturnType<typeof startSecuredNode>>;
