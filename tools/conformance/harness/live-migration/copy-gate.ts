// Holds a migration in the phase LOADING, which otherwise lasts only milliseconds in a small cluster.
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { until } from '../process.ts';
import { reservePort } from '../properties.ts';

/**
 * Starts a proxy for the controllers' connections to one ZooKeeper server. The proxy forwards the first claim of
 * /controller, and then holds back all requests until `open()`. Returns `connect`, the connect string with the chroot.
 */
export async function startCopyGate(zookeeperConnect: string) {
  const { hostname, port, pathname } = new URL(`zookeeper://${zookeeperConnect}`);
  const opened = Promise.withResolvers<undefined>();
  let isClaimed = false;

  async function forward(client: Socket, server: Socket) {
    const chunks: AsyncIterable<Buffer> = client;
    for await (const chunk of chunks) {
      if (isClaimed) await opened.promise;
      server.write(chunk);
      isClaimed ||= chunk.includes('kraftControllerEpoch');
    }
  }

  const proxy = createServer({ noDelay: true }, (client) => {
    const server = connect({ host: hostname, port: Number(port), noDelay: true });
    const close = () => [client, server].forEach((socket) => socket.destroy());
    server.on('error', close).pipe(client);
    forward(client, server).then(close, close);
  });
  const proxyPort = await reservePort();
  await once(proxy.listen(proxyPort, hostname).unref(), 'listening');
  return {
    connect: `${hostname}:${proxyPort}${pathname}`,
    claimed: () => until('a controller to claim /controller', 90_000, () => isClaimed),
    open: () => opened.resolve(undefined),
  };
}
