import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { reservePorts } from '@milena/platform-node';
import { buildBundles, bundle, run, Running } from './dev-process';
import { dualStackHosts } from './dual-stack-hosts';

const CLUSTER_ID = '5L6g3nShT-eMCtK--X86sw';
const LOOPBACKS = ['127.0.0.1', '::1'].filter((loopback) =>
  Object.values(networkInterfaces()).some((addresses) => addresses?.some(({ address }) => address === loopback)),
);

function accepts(host: string, port: number): Promise<boolean> {
  const socket = connect({ host, port });
  return new Promise<boolean>((resolve) =>
    socket.on('connect', () => resolve(true)).on('error', () => resolve(false)),
  ).finally(() => socket.destroy());
}

describe('every listener of a node with all roles', () => {
  let dir: string;
  let server: Running | undefined;
  beforeAll(buildBundles);
  beforeEach(() => (dir = mkdtempSync(join(tmpdir(), 'milena-families-'))));
  afterEach(async () => {
    await server?.stop();
    rmSync(dir, { recursive: true, force: true });
  });

  // The expected addresses are those at which a ServerSocketChannel of Java 17 accepts connections.
  it.each([
    ['localhost', ['127.0.0.1']],
    ['0.0.0.0', LOOPBACKS],
  ])('bound to %s accepts connections at %j, and the broker reaches its controller by name', async (host, expected) => {
    const ports = await reservePorts(8);
    const [client, peer, controller, grpc, http, zookeeper, health, monitor] = ports.map((port) => `${host}:${port}`);
    const [clientName, peerName, controllerName] = ports.map((port) => `localhost:${port}`);
    const file = join(dir, 'server.properties');
    const lines = [
      'process.roles=broker,controller,gateway,zookeeper',
      'node.id=1',
      'controller.listener.names=CONTROLLER',
      `controller.quorum.voters=1@${controllerName}`,
      `listeners=PLAINTEXT://${client},INTERNAL://${peer},CONTROLLER://${controller}`,
      `advertised.listeners=PLAINTEXT://${clientName},INTERNAL://${peerName},CONTROLLER://${controllerName}`,
      `admin.listeners=GRPC://${grpc},HTTP://${http}`,
      `zookeeper.listeners=ZOOKEEPER://${zookeeper},GRPC://${health}`,
      `monitor.listeners=HTTP://${monitor}`,
      'allow.unauthenticated.network.access=true',
      `log.dirs=${dir}/data`,
    ];
    writeFileSync(file, lines.join('\n'));
    await run('milena', 'storage', 'format', '--config', file, '--cluster-id', CLUSTER_ID);
    const argv = [process.execPath, bundle('milena'), 'server', '--config', file];
    server = Running.start(argv, dualStackHosts(dir, ['localhost']));
    await server.logged('"broker started"');

    const accepting = async (port: number): Promise<readonly string[]> => {
      const outcomes = await Promise.all(LOOPBACKS.map((address) => accepts(address, port)));
      return LOOPBACKS.filter((_, index) => outcomes[index]);
    };
    expect(await Promise.all(ports.map(accepting))).toEqual(ports.map(() => expected));
  });
});
