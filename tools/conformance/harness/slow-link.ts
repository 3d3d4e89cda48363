// A TCP proxy that adds latency, like a link between distant data centres.
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { reservePort } from './properties.ts';

/** Starts a proxy at `listenHost` to `target` (`host:port`) that delays all bytes by `latencyMs` in each direction. */
export async function startSlowLink(target: string, latencyMs: number, listenHost = '127.0.0.1') {
  const [host, targetPort] = target.split(':');
  const forward = (from: Socket, to: Socket) => {
    from.on('data', (chunk) => setTimeout(() => to.write(chunk), latencyMs));
    from.on('error', () => {}).on('close', () => setTimeout(() => to.destroy(), latencyMs));
  };
  const server = createServer({ noDelay: true }, (socket) => {
    const upstream = connect({ host, port: Number(targetPort), noDelay: true });
    forward(socket, upstream);
    forward(upstream, socket);
  });
  const port = await reservePort();
  await once(server.listen(port, listenHost), 'listening');
  return { address: `${listenHost}:${port}`, close: () => server.close() };
}
