// The node of `milena init` on free ports, with one more listener, MTLS, for clients with certificates.
import { rmSync } from 'node:fs';
import { Cluster, milena, root, type ClusterProcess } from '../cluster.ts';
import { run, until, type RunOptions } from '../process.ts';
import { reservePort, writeProperties, type Properties } from '../properties.ts';
import type { SecurityDirectory } from './security-directory.ts';

const reserveAddress = async () => `127.0.0.1:${await reservePort()}`;

const reserveAddresses = async () => ({
  CLIENTS: await reserveAddress(),
  MTLS: await reserveAddress(),
  CONTROLLER: await reserveAddress(),
  INTERNAL: await reserveAddress(),
  GRPC: await reserveAddress(),
  HTTP: await reserveAddress(),
  ZOOKEEPER: await reserveAddress(),
  HEALTH: await reserveAddress(),
  SCHEMAS: await reserveAddress(),
  REGISTRY: await reserveAddress(),
  MONITOR: await reserveAddress(),
});

type Addresses = Awaited<ReturnType<typeof reserveAddresses>>;

function configuration({ keys }: SecurityDirectory, at: Addresses): Properties {
  const text = (...some: (keyof Addresses)[]) => some.map((name) => `${name}://${at[name]}`).join();
  const listeners = text('CLIENTS', 'MTLS', 'CONTROLLER', 'INTERNAL');
  return {
    ...keys,
    // A registry adds a topic, so a case that wants one sets the roles itself.
    'process.roles': keys['process.roles']!.replace(',registry', ''),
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
 */
export async function startSecuredNode(
  directory: SecurityDirectory,
  { set = {}, env = {} }: { set?: Properties; env?: NodeJS.ProcessEnv } = {},
) {
  const at = await reserveAddresses();
  const config = directory.file('server.properties');
  const data = directory.file('data');
  writeProperties(config, { ...configuration(directory, at), ...set });
  // Format again, because the initial voter now has a different port.
  rmSync(data, { recursive: true, force: true });
  const first = `SCRAM-SHA-512=[name=admin,password=${directory.admin['sasl.password']}]`;
  const format = ['--cluster-id', 'MkU3OEVBNTcwNTJENDM2Qg', '--config', config, '--standalone', '--add-scram', first];
  await run(process.execPath, [milena, 'storage', 'format', ...format]);

  const processes: ClusterProcess[] = [
    { role: 'broker', id: 1, listeners: {}, argv: [process.execPath, milena, 'server', '--config', config], cwd: root },
  ];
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
    (await run(process.execPath, [milena, ...words.split(' '), ...asAdmin], options)).stdout.trim();
  const node = { at, log: '', admin, pid: cluster.restart('broker', 1).pid!, stop: () => cluster.stop() };
  await until('the node to serve', 30_000, () => node.log.includes('broker started')).catch(async (error) => {
    await node.stop();
    throw new Error(`${error.message}\n${node.log.slice(-4_000)}`);
  });
  return node;
}

export type SecuredNode = Awaited<ReturnType<typeof startSecuredNode>>;
